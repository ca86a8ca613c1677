// Deploys NVIDIA's device plugin on the members whose GPUs belong to pods (github.com/NVIDIA/k8s-device-plugin).

import { confMark, keepFiles } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { hasCondition } from '../../../model/report.ts';
import type { ClusterView } from '../../../model/view.ts';
import { files, podGpusLabel } from '../names.ts';

const manifest = `${confMark}
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: clusteros-nvidia-device-plugin, namespace: kube-system }
spec:
  selector: { matchLabels: { app: clusteros-nvidia-device-plugin } }
  template:
    metadata: { labels: { app: clusteros-nvidia-device-plugin } }
    spec:
      nodeSelector: { ${podGpusLabel}: "true" }
      runtimeClassName: nvidia
      priorityClassName: system-node-critical
      tolerations: [{ operator: Exists }]
      containers:
        - name: plugin
          image: nvcr.io/nvidia/k8s-device-plugin:v0.18.0
          # Otherwise, pods lose their GPUs when systemd reloads (NVIDIA/nvidia-container-toolkit#48).
          env: [{ name: PASS_DEVICE_SPECS, value: "true" }]
          securityContext: { privileged: true }
          volumeMounts: [{ name: plugins, mountPath: /var/lib/kubelet/device-plugins }]
      volumes: [{ name: plugins, hostPath: { path: /var/lib/kubelet/device-plugins } }]
`;

/** Must be called on every server. The DaemonSet stays once it exists, and runs only on nodes with the label. */
export async function offerDevicePlugin(host: Host, { nodes }: ClusterView): Promise<void> {
  if (nodes.some(({ reports }) => reports.some(each => hasCondition(each, 'gpus-for-pods'))))
    await keepFiles(host, { [files.gpuManifest]: manifest }, 0o600);
}
