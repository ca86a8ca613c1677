// Offers volumes in the shared folders as the default StorageClass. k3s manages the settings of its built-in local-path provisioner, so
// the StorageClass uses a second instance of the provisioner (github.com/rancher/local-path-provisioner, sharedFileSystemPath).

import { confMark, textOf, textOrEmpty } from '../../../host/file-text.ts';
import { isMounted } from '../../../host/home-mount.ts';
import type { Host } from '../../../host/host.ts';
import { storageInUse, volumesFolder } from '../../../model/home.ts';
import { problemText } from '../../../model/problems/catalogue.ts';
import type { ClusterView } from '../../../model/view.ts';
import { volumesTimeoutMs } from '../limits.ts';
import { files } from '../names.ts';
import { defaultClassAnnotation, sharedClass, volumePathPattern } from '../tenants/names.ts';

/**
 * Writes the StorageClass manifest for k3s to apply. Must be called on every server, because any of them might be the one that applies
 * manifests. If the home folders are no longer shared, the manifest has no objects, and k3s deletes the class.
 * @returns why pods cannot use the home folders; undefined when there is no problem
 */
export async function offerHomeStorage(host: Host, view: ClusterView): Promise<string | undefined> {
  const storage = storageInUse(view);
  const present = await textOf(host, files.homeManifest);
  const [provisioner, helper] = storage === 'none' ? [] : await builtInImages(host);
  const isOffered = provisioner !== undefined && helper !== undefined;
  const text = `${confMark}\n${isOffered ? manifest(provisioner, helper) : ''}`;
  if (present === text || (present === undefined && !isOffered)) return undefined;
  // Wait until the shared storage is mounted. Otherwise, the folder for the volumes would be created on the local disk.
  if (isOffered && !(await isMounted(host))) return undefined;
  const problem = isOffered ? await checkFolder(host) : undefined;
  if (problem === undefined) await host.writeFile(files.homeManifest, text, { mode: 0o600 });
  return problem;
}

/**
 * The images of k3s's own provisioner and of its helper pod, which includes a shell. They are available wherever k3s is installed. Empty if
 * an operator has disabled that provisioner.
 */
async function builtInImages(host: Host): Promise<readonly string[]> {
  const builtInManifest = await textOrEmpty(host, files.localStorage);
  return [...builtInManifest.matchAll(/^\s*image: "?([^"\s]+)"?$/gm)].map(([, image = '']) => image);
}

/**
 * Checks the parent folder of all volumes, which controllers/homes/entries.ts creates. A user could have put a symbolic link there while
 * /cluster was writable.
 * @returns why the folder cannot be used; undefined when there is no problem
 */
async function checkFolder(host: Host): Promise<string | undefined> {
  const options = { timeoutMs: volumesTimeoutMs };
  const { exitCode, stdout, stderr } = await host.run('stat', ['--format=%F %U', volumesFolder], options);
  if (exitCode !== 0) return `cannot create ${volumesFolder} for Kubernetes: ${stderr.trim()}`;
  // The shared storage may map a member's root user to the `nobody` user.
  if (/^directory (root|nobody)$/.test(stdout.trim())) return undefined;
  return problemText('volumes-folder-foreign', { folder: volumesFolder });
}

/** @param helper an image with a shell, used to create and delete the volume folders */
const manifest = (provisioner: string, helper: string) => `---
apiVersion: v1
kind: ConfigMap
metadata: { name: home-provisioner, namespace: kube-system }
data:
  config.json: '{"sharedFileSystemPath":"${volumesFolder}"}'
  setup: mkdir -p -m 0777 "$VOL_DIR"
  teardown: rm -rf "$VOL_DIR"
  helperPod.yaml: |
    apiVersion: v1
    kind: Pod
    metadata: { name: home-helper }
    spec: { containers: [{ name: helper-pod, image: "${helper}" }] }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: home-provisioner, namespace: kube-system }
spec:
  selector: { matchLabels: { app: home-provisioner } }
  template:
    metadata: { labels: { app: home-provisioner } }
    spec:
      # k3s creates this account for its own provisioner.
      serviceAccountName: local-path-provisioner-service-account
      containers:
        - name: home-provisioner
          image: "${provisioner}"
          command: [local-path-provisioner, start, --config, /etc/config/config.json]
          args: [--provisioner-name, clusteros.io/home, --configmap-name, home-provisioner]
          env: [{ name: POD_NAMESPACE, value: kube-system }]
          volumeMounts: [{ name: config, mountPath: /etc/config }]
      volumes: [{ name: config, configMap: { name: home-provisioner } }]
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: { name: ${sharedClass}, annotations: { ${defaultClassAnnotation}: "true" } }
provisioner: clusteros.io/home
# The folder of a namespace counts towards its owner's quota.
parameters: { pathPattern: "${volumePathPattern}" }
`;
