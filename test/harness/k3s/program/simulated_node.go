// Added to the main package of k3s for the lab. With K3S_SIMULATED_NODE set, containers are simulated: Kubernetes' own hollow
// kubelet (pkg/kubemark) registers the node, renews its lease and reports pods as running, without control groups or a container
// runtime. Servers, etcd, tokens, certificates, node passwords and flannel stay those of k3s. Without the variable nothing changes.
package main

import (
	"context"
	"os"
	"path/filepath"
	goruntime "runtime"
	"strings"
	"sync"
	"syscall"
	"time"

	cadvisorapi "github.com/google/cadvisor/info/v1"
	"github.com/k3s-io/k3s/pkg/daemons/config"
	"github.com/k3s-io/k3s/pkg/daemons/executor"
	"github.com/k3s-io/k3s/pkg/executor/embed"
	"github.com/k3s-io/k3s/pkg/signals"
	"go.opentelemetry.io/otel/trace/noop"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	cri "k8s.io/cri-api/pkg/apis"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	remote "k8s.io/cri-client/pkg"
	fakeremote "k8s.io/cri-client/pkg/fake"
	"k8s.io/klog/v2"
	cadvisortest "k8s.io/kubernetes/pkg/kubelet/cadvisor/testing"
	"k8s.io/kubernetes/pkg/kubelet/cm"
	"k8s.io/kubernetes/pkg/kubemark"
	"k8s.io/kubernetes/pkg/util/taints"
)

func init() {
	if os.Getenv("K3S_SIMULATED_NODE") != "" {
		executor.Set(&simulatedNode{Embedded: &embed.Embedded{}})
	}
}

type simulatedNode struct {
	*embed.Embedded
	node *config.Node
}

// Containerd starts nothing. "/dev/null" is how k3s itself says that there is no runtime to wait for.
func (s *simulatedNode) Containerd(ctx context.Context, node *config.Node) error {
	s.node = node
	without := *node
	without.ContainerRuntimeEndpoint = "/dev/null"
	return s.Embedded.CRI(ctx, &without)
}

// CNI runs the real flannel. Network policies need ipset, and no traffic of pods to filter exists.
func (s *simulatedNode) CNI(ctx context.Context, wg *sync.WaitGroup, node *config.Node) error {
	node.AgentConfig.DisableNPC = true
	return s.Embedded.CNI(ctx, wg, node)
}

// KubeProxy starts nothing: no pod is there to forward traffic to.
func (s *simulatedNode) KubeProxy(context.Context, []string) error { return nil }

// realSize makes the node report the processors and the memory of this machine.
type realSize struct{ *cadvisortest.Fake }

func (realSize) MachineInfo() (*cadvisorapi.MachineInfo, error) {
	var system syscall.Sysinfo_t
	err := syscall.Sysinfo(&system)
	return &cadvisorapi.MachineInfo{NumCores: goruntime.NumCPU(), MemoryCapacity: system.Totalram * uint64(system.Unit)}, err
}

// reserving applies --system-reserved, which the hollow kubelet would ignore.
type reserving struct {
	cm.ContainerManager
	args []string
}

func (r reserving) GetNodeAllocatableReservation() v1.ResourceList {
	reserved := v1.ResourceList{}
	for _, arg := range r.args {
		if list, found := strings.CutPrefix(arg, "--system-reserved="); found {
			for _, pair := range strings.Split(list, ",") {
				name, amount, _ := strings.Cut(pair, "=")
				reserved[v1.ResourceName(name)] = resource.MustParse(amount)
			}
		}
	}
	return reserved
}

// withUserNamespaces claims what containerd can do. Otherwise the kubelet starts no pod with "hostUsers: false".
type withUserNamespaces struct{ cri.RuntimeService }

func (w withUserNamespaces) Status(ctx context.Context, verbose bool) (*runtimeapi.StatusResponse, error) {
	status, err := w.RuntimeService.Status(ctx, verbose)
	if err == nil {
		status.RuntimeHandlers = []*runtimeapi.RuntimeHandler{{Features: &runtimeapi.RuntimeHandlerFeatures{UserNamespaces: true}}}
	}
	return status, err
}

func (s *simulatedNode) Kubelet(ctx context.Context, args []string) error {
	go func() {
		<-s.APIServerReadyChan()
		if err := s.runKubelet(ctx, args); err != nil {
			signals.RequestShutdown(err)
		}
	}()
	return nil
}

func (s *simulatedNode) runKubelet(ctx context.Context, args []string) error {
	agent := s.node.AgentConfig
	registered, _, err := taints.ParseTaints(agent.NodeTaints)
	if err != nil {
		return err
	}
	labels := map[string]string{}
	for _, label := range agent.NodeLabels {
		key, value, _ := strings.Cut(label, "=")
		labels[key] = value
	}
	// The hollow kubelet makes its folders below TMPDIR, new ones at each start.
	root := filepath.Join(agent.RootDir, "simulated")
	if err := os.RemoveAll(root); err != nil {
		return err
	}
	if err := os.MkdirAll(root, 0700); err != nil {
		return err
	}
	os.Setenv("TMPDIR", root)
	flags, settings := kubemark.GetHollowKubeletConfig(&kubemark.HollowKubeletOptions{
		NodeName:           agent.NodeName,
		KubeletPort:        10250,
		MaxPods:            110,
		NodeLabels:         labels,
		RegisterWithTaints: registered,
	})
	flags.NodeIP = agent.NodeIP
	flags.CloudProvider = "external"
	settings.ProviderID = ""

	client, heartbeats, err := clients(agent.KubeConfigKubelet)
	if err != nil {
		return err
	}
	endpoint, err := fakeremote.GenerateEndpoint()
	if err != nil {
		return err
	}
	runtime := fakeremote.NewFakeRemoteRuntime()
	if err := runtime.Start(endpoint); err != nil {
		return err
	}
	logger := klog.Background()
	service, err := remote.NewRemoteRuntimeService(endpoint, 15*time.Second, noop.NewTracerProvider(), &logger)
	if err != nil {
		return err
	}
	kubemark.NewHollowKubelet(flags, settings, client, heartbeats, realSize{&cadvisortest.Fake{NodeName: agent.NodeName}},
		runtime.ImageService, withUserNamespaces{service}, reserving{cm.NewStubContainerManager(), args}).Run(ctx)
	return nil
}

func clients(kubeconfig string) (*kubernetes.Clientset, *kubernetes.Clientset, error) {
	settings, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return nil, nil, err
	}
	client, err := kubernetes.NewForConfig(settings)
	if err != nil {
		return nil, nil, err
	}
	settings.Timeout = 10 * time.Second
	settings.QPS = -1
	heartbeats, err := kubernetes.NewForConfig(settings)
	return client, heartbeats, err
}
