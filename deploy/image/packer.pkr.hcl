# Builds an Ubuntu image: boots Ubuntu's own cloud image in QEMU and installs the packages from "make package". This template is untested,
# so use "make image" unless you need Ubuntu or packer. packer logs in with an SSH key that you create for this build (README.md). The build
# removes the key from the image at the end.

packer {
  required_version = ">= 1.6.6"
}

variable "image" {
  type        = string
  default     = "https://cloud-images.ubuntu.com/noble/current/noble-server-cloudimg-amd64.img"
  description = "Ubuntu's cloud image, as a URL or a file."
}

variable "checksum" {
  type        = string
  default     = "file:https://cloud-images.ubuntu.com/noble/current/SHA256SUMS"
  description = "Checksum of the image: sha256:HEX, or file:URL of a list that contains it."
}

variable "packages" {
  type        = string
  default     = "build/packer/packages"
  description = "Folder with the packages clusteros and clusteros-machine from \"make package OUT=...\". The build copies all files in this folder to the image, so do not put other files there. If the folder contains a tailscale package, the build also installs it."
}

variable "seed" {
  type        = string
  default     = "build/packer"
  description = "Folder with an SSH private key for this build (key), and with the files user-data and meta-data, which allow logins with this key. See README.md."
}

variable "output" {
  type        = string
  default     = "build/packer-image"
  description = "Output folder. It must not exist yet."
}

variable "disk_size" {
  type        = string
  default     = "6G"
  description = "Size of the disk. The root partition grows when you copy the image to a larger disk."
}

variable "accelerator" {
  type        = string
  default     = "kvm"
  description = "QEMU accelerator: kvm, or tcg if the machine does not support kvm. With tcg, the build takes an hour."
}

source "qemu" "clusteros" {
  iso_url              = var.image
  iso_checksum         = var.checksum
  disk_image           = true
  disk_size            = var.disk_size
  format               = "qcow2"
  disk_compression     = true
  accelerator          = var.accelerator
  headless             = true
  cpus                 = 2
  memory               = 2048
  cd_files             = ["${var.seed}/user-data", "${var.seed}/meta-data"]
  cd_label             = "cidata"
  communicator         = "ssh"
  ssh_username         = "ubuntu"
  ssh_private_key_file = "${var.seed}/key"
  ssh_timeout          = "30m"
  shutdown_command     = "sudo systemctl poweroff"
  output_directory     = var.output
  vm_name              = "cluster-os-ubuntu.qcow2"
}

build {
  sources = ["source.qemu.clusteros"]

  provisioner "shell" {
    inline = ["cloud-init status --wait", "mkdir -p /tmp/clusteros"]
  }

  provisioner "file" {
    source      = "${var.packages}/"
    destination = "/tmp/clusteros"
  }

  provisioner "file" {
    source      = "${path.root}/files/90-clusteros.cloud.cfg"
    destination = "/tmp/clusteros/90-clusteros.cfg"
  }

  provisioner "shell" {
    execute_command  = "sudo env {{ .Vars }} sh -e {{ .Path }}"
    environment_vars = ["DEBIAN_FRONTEND=noninteractive"]
    inline = [
      "cd /tmp/clusteros",
      "apt-get update",
      "apt-get install --yes munge slurm-wlm",
      "apt-get install --yes ./clusteros_*_amd64.deb ./clusteros-machine_*_all.deb $(ls ./tailscale_*_amd64.deb 2> /dev/null || true)",
      # The agent starts SLURM's daemons. first-boot replaces systemd-firstboot, which would ask questions.
      "systemctl mask slurmctld.service slurmd.service munge.service slurmdbd.service mariadb.service rpcbind.service rpcbind.socket systemd-firstboot.service",
      # Stop cloud-init from managing the host name, the network and the host keys, and remove the network configuration that it wrote for
      # this build.
      "install -m 0644 90-clusteros.cfg /etc/cloud/cloud.cfg.d/90-clusteros.cfg",
      "rm -f /etc/netplan/50-cloud-init.yaml",
      "echo cluster-os-node > /etc/hostname",
      # Remove everything that must differ between nodes, and packer's own access.
      "rm -rf /etc/ssh/ssh_host_* /etc/munge/munge.key /var/lib/munge/munge.seed /var/lib/mysql/* /var/lib/dbus/machine-id /var/lib/systemd/random-seed /var/lib/systemd/credential.secret",
      "rm -rf /var/lib/clusteros/* /var/lib/tailscale/* /home/*/.ssh /root/.ssh /etc/sudoers.d/90-cloud-init-users",
      "cloud-init clean --logs",
      ": > /etc/machine-id",
      "apt-get clean",
      "rm -rf /tmp/clusteros",
      "sync",
    ]
  }
}
