# Entry points for people. "make help" prints the comment above each target. Durations are for two cores without KVM.
.PHONY: serve demo demo-stop test test-unit caches test-e2e test-faults test-vm soak bench check package release image usb cluster-key limits mutants clean help
# cluster-key, image and usb depend on each other's files, so targets run one after the other, even with -j.
.NOTPARALLEL:
.DEFAULT_GOAL := help
SHELL := /bin/bash
NODE := node_modules/.bin/node
export PATH := $(CURDIR)/node_modules/.bin:$(PATH)
# "make TARGET NAME=VALUE" also exports NAME to the environment of the commands (GNU make manual, 5.7.2), so no shell parses the value.

# Build a release of this checkout, serve it to this network, and print the command for the first machine. The first run takes about ten minutes.
# ADDRESS= and PORT= choose how the machines reach this computer.
serve: node_modules/.installed
	@$(NODE) deploy/release/serve.ts

# Install the package on three simulated machines, run jobs, and cut the leader's power.
# KEEP=1 leaves it running; DEMO_INSTALL=0 refuses to install packages.
demo: node_modules/.installed
	@$(NODE) test/harness/demo/demo.ts

# Stop the cluster that "make demo KEEP=1" left running.
demo-stop: node_modules/.installed
	@$(NODE) test/harness/demo/demo.ts --stop

# Run the static checks, the unit tests, the quick scenarios of the simulator, and the demo. Takes a few minutes. As root, first installs missing
# packages; DEMO_INSTALL=0 prevents this, and skips the tests that need them.
test: node_modules/.installed
	@$(NODE) test/run.ts

# Run the unit tests alone. ONLY=election,cli runs these folders of test/unit, which takes seconds.
test-unit: node_modules/.installed
	@$(NODE) test/run.ts --suite unit --only "$$ONLY"

# Compile the programs that the tests keep in ~/.cache/clusteros, such as a kernel, k3s, Tailscale and SLURM. Takes up to two hours, once.
# ONLY=kernel,k3s compiles these. The targets below compile what they lack. Needs root and Go.
caches: node_modules/.installed
	@$(NODE) test/harness/caches.ts "$$ONLY"

# Run the ten journeys, nine of them on a fresh cluster with the built package. ONLY=homes runs one, and EXCEPT=homes the others. Needs root
# and Go. A journey that cannot run counts as failed.
test-e2e: node_modules/.installed
	@$(NODE) test/run.ts --suite e2e --only "$$ONLY" --except "$$EXCEPT"

# Break machines, networks and disks under the real programs, and run the simulator with all seeds. ONLY=slurm,copies runs these folders of
# test/faults, and ROW='TEXT' the rows with that text in their titles. Needs root and Go. A test that cannot run counts as failed.
test-faults: node_modules/.installed
	@$(NODE) test/run.ts --suite faults --only "$$ONLY" --row "$$ROW"

# Boot, install and upgrade the image in virtual machines. Takes hours without KVM; ONLY=release runs that file of test/vm. Needs root and Go.
test-vm: node_modules/.installed
	@$(NODE) test/run.ts --suite vm --only "$$ONLY"

# Run jobs on three machines while gaps, packet loss, slow disks and killed agents hit them, and count what the faults cost. SEED=1 selects
# the faults, and MINUTES=10 their duration. CLUSTER=sites uses five machines at two sites, with k3s. CLUSTER=storage uses replicated shared
# folders and k3s, on machines with their own kernels. CLUSTER=copies, copies-tailnet or copies-debian12 instead cuts the power, the links and
# the disks of the shared folders under three writers, and counts the lost writes; FAULT=REGEX then selects faults by their titles. Needs root.
soak: node_modules/.installed
	@$(NODE) test/harness/soak/main.ts

# Measure jobs beside plain SLURM, clusters of MEMBERS=3,10,16,30, and failures beside etcd and Serf (docs/performance.md). Takes an hour;
# ONLY=jobs, commands, sizes or peers runs one part. Needs root, etcd-server, etcd-client and serf. ONLY=home measures the shared folders
# beside plain NFS, and ONLY=data a data folder.
bench: node_modules/.installed
	@$(NODE) $(if $(filter home data,$(ONLY)),bench/$(ONLY).ts,bench/cluster/run.ts)

# Build the Debian packages in dist/. ARCH=arm64 and VERSION=1.2.3 select the architecture and version; RELEASE=1 makes smaller packages and
# takes a minute longer.
package: node_modules/.installed
	@$(NODE) deploy/package/build.ts

# Build a release in dist/release for a static web server: the signed apt repository, the image and install.sh (deploy/release/README.md).
# Needs VERSION=1.2.3, URL=https://... and SIGNING_KEY=FILE.
release: node_modules/.installed
	@$(NODE) deploy/release/build.ts

# Build a disk image in dist/ for USB sticks, machines and clouds (deploy/image/README.md). Options: ARCH=arm64, FIRMWARE=0, K3S=FILE,
# WITH_KEY=1, AUTHORIZED_KEYS=FILE, SUITE, MIRROR, DISTRIBUTION, FRESH=1.
image: node_modules/.installed
	@$(NODE) deploy/image/build.ts

# Build the USB stick image dist/cluster-os-usb.img from the disk image. SETTINGS=FOLDER and WITH_KEY=1 put files on its settings partition. Takes
# seconds after "make image".
usb: node_modules/.installed
	@$(NODE) deploy/image/usb.ts

# Check the types, the format, the lint rules, proto/ and the scripts. Needs shellcheck, lua-check and pyflakes3. Takes seconds.
check: node_modules/.installed
	@npm run --silent check

# Create a cluster key in the file cluster.key, or in KEY=FILE. Never overwrites a key.
cluster-key: node_modules/.installed
	@$(NODE) src/cli/main.ts key create --out "$${KEY:-cluster.key}"

# Write docs/limits.md: simulates up to 1000 members (about 15 minutes).
limits: node_modules/.installed
	@$(NODE) test/simulation/limits-page.ts

# Check that the simulator detects bugs that were added on purpose. Takes 11 minutes.
mutants: node_modules/.installed
	@npm run --silent sim:mutants

node_modules/.installed: package.json package-lock.json
	@deploy/dev/install-node-modules
	@touch $@

# Delete node_modules and everything that was built.
clean:
	rm -rf node_modules build dist

# Print this list.
help:
	@awk '/^# / { text = text "   " substr($$0, 2) "\n"; next } /^[a-z0-9-]+:/ { printf "make %s\n%s", substr($$1, 1, length($$1) - 1), text } { text = "" }' Makefile
