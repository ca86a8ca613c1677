// The program `cni` of a k3s release, for tests. k3s links the names of all network plugins to this program. It implements the flannel
// plugin, which is not available from the Go module proxy, and starts the other plugins from the folder cni-plugins.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/containernetworking/cni/pkg/invoke"
	"github.com/containernetworking/cni/pkg/skel"
	"github.com/containernetworking/cni/pkg/types"
	"github.com/containernetworking/cni/pkg/version"
)

// k3s writes this file once it has assigned a subnet of the pod network to this node.
const subnetFile = "/run/flannel/subnet.env"

func main() {
	if name := filepath.Base(os.Args[0]); name != "flannel" {
		fmt.Fprintln(os.Stderr, runPlugin(name))
		os.Exit(1)
	}
	functions := skel.CNIFuncs{Add: add, Del: remove, Check: check}
	skel.PluginMainFuncs(functions, version.All, "flannel for the tests of ClusterOS")
}

// Returns only when the plugin cannot be started.
func runPlugin(name string) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	return syscall.Exec(filepath.Join(filepath.Dir(self), "cni-plugins", name), os.Args, os.Environ())
}

func add(args *skel.CmdArgs) error {
	config, cniVersion, err := bridgeConfig(args.StdinData)
	if err != nil {
		return err
	}
	result, err := invoke.DelegateAdd(context.Background(), "bridge", config, nil)
	if err != nil {
		return err
	}
	return types.PrintResult(result, cniVersion)
}

func remove(args *skel.CmdArgs) error {
	config, _, err := bridgeConfig(args.StdinData)
	if err != nil {
		return err
	}
	return invoke.DelegateDel(context.Background(), "bridge", config, nil)
}

func check(args *skel.CmdArgs) error {
	config, _, err := bridgeConfig(args.StdinData)
	if err != nil {
		return err
	}
	return invoke.DelegateCheck(context.Background(), "bridge", config, nil)
}

// Returns the configuration for the bridge plugin: the settings from k3s ("delegate"), and the subnet that flannel has assigned to this node.
func bridgeConfig(stdin []byte) (config []byte, cniVersion string, err error) {
	var own struct {
		types.NetConf
		Delegate map[string]any `json:"delegate"`
	}
	if err := json.Unmarshal(stdin, &own); err != nil {
		return nil, "", err
	}
	text, err := os.ReadFile(subnetFile)
	if err != nil {
		return nil, "", fmt.Errorf("this node has no pod subnet yet: %w", err)
	}
	subnet := map[string]string{}
	for line := range strings.Lines(string(text)) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		subnet[name] = value
	}
	// FLANNEL_SUBNET contains the address of the bridge, such as 10.42.0.1/24.
	_, network, err := net.ParseCIDR(subnet["FLANNEL_SUBNET"])
	if err != nil {
		return nil, "", err
	}
	bridge := map[string]any{}
	for name, value := range own.Delegate {
		bridge[name] = value
	}
	bridge["name"] = own.Name
	bridge["cniVersion"] = own.CNIVersion
	bridge["type"] = "bridge"
	bridge["mtu"] = json.Number(subnet["FLANNEL_MTU"])
	// Either flannel or the bridge replaces the addresses of pods with the address of the node, but not both.
	bridge["ipMasq"] = subnet["FLANNEL_IPMASQ"] != "true"
	bridge["ipam"] = map[string]any{
		"type":   "host-local",
		"subnet": network.String(),
		"routes": []map[string]string{{"dst": subnet["FLANNEL_NETWORK"]}},
	}
	config, err = json.Marshal(bridge)
	return config, own.CNIVersion, err
}
