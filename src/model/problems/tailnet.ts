// The problems of Tailscale on a machine, and of signing in.
import type { Entries } from './entry.ts';

export const tailnet = {
  shields: {
    severity: 'warning',
    text: "Tailscale's shields are up, so no machine can connect to it",
    fix: 'run "tailscale set --shields-up=false"',
  },
  key: {
    severity: 'warning',
    text: 'its Tailscale key expires on {day}. After that day, the machine drops out of the cluster',
    fix: 'choose "Disable key expiry" for {device} in Tailscale\'s admin console',
  },
  'key-urgent': {
    severity: 'error',
    text: 'its Tailscale key expires on {day}. After that day, the machine drops out of the cluster',
    fix: 'choose "Disable key expiry" for {device} in Tailscale\'s admin console',
  },
  'key-expired': {
    severity: 'error',
    text: 'its Tailscale key has expired, so no machine can reach it',
    fix: 'run "tailscale up" at its console; disabling key expiry now will not help',
  },
  relay: {
    severity: 'warning',
    text: 'it reaches {names} only through a relay, which is slow',
    fix: 'open UDP port 41641, and run "tailscale netcheck", or accept it with "clusterctl member tag {member} relay=ok"',
  },
  'relay-before-joining': {
    severity: 'warning',
    text: 'it reaches {names} only through a relay, which is slow',
    fix: 'open UDP port 41641, and run "tailscale netcheck"',
  },
  'tailscale-ssh': {
    severity: 'warning',
    text: "Tailscale SSH is on, so its rules decide who can log in over the tailnet, also from a job. The users' SSH keys and workspaces do not work",
    fix: 'run "tailscale set --ssh=false", or give the users access in the "ssh" rules of the tailnet',
  },
  'cloned-state': {
    severity: 'error',
    text: 'the tailscaled state was copied from another machine: both machines share one tailnet device and are competing for its address',
    fix: 'on the machine with the copied disk, run "systemctl stop tailscaled; rm /var/lib/tailscale/tailscaled.state; systemctl start tailscaled tailscale-auth". Do not run "tailscale logout", which would also sign out the original machine',
  },
  ephemeral: {
    severity: 'warning',
    text: "this machine's tailnet device has changed since it signed in: the old device was removed from the tailnet or used an ephemeral key",
    fix: 'sign in with a non-ephemeral key (for example, by configuring an OAuth client in /etc/clusteros/tailscale.env), then remove the old device in the admin console',
  },
  'tailscaled-health': {
    severity: 'warning',
    text: 'tailscaled reports: {text}',
    fix: 'check "tailscale status" and "journalctl -u tailscaled -n 50"',
  },
  'tailscaled-missing': {
    severity: 'error',
    text: 'tailscaled is not running: socket {socket} does not exist',
    fix: 'install tailscale and run "systemctl enable --now tailscaled"; if it uses a different socket, set the path with --socket or integrations.tailscale.socket',
  },
  'tailscaled-stopped': {
    severity: 'error',
    text: 'tailscaled is not running: nothing is listening on {socket} ({why})',
    fix: 'check "systemctl status tailscaled" and "journalctl -u tailscaled -n 30"',
  },
  'tailscaled-silent': {
    severity: 'error',
    text: '{what}',
    fix: 'check "journalctl -u tailscaled -n 30"; if tailscaled is hung, run "systemctl restart tailscaled"',
  },
  'tailscaled-denied': { severity: 'error', text: '{what}', fix: 'run this command as root' },
  'tailscaled-unreadable': {
    severity: 'error',
    text: 'unexpected response from tailscaled to {what} ({why})',
    fix: 'check the version with "tailscale version": ClusterOS supports 1.80 to 1.106',
  },
  'tailscaled-starting': { severity: 'progress', text: 'tailscaled has just started' },
  'control-server-silent': {
    severity: 'error',
    text: 'tailscaled is waiting for a response from its control server',
    fix: 'check this machine\'s network ("ip route", "tailscale netcheck") and check "journalctl -u tailscaled -n 30"',
  },
  'tailscaled-in-use': {
    severity: 'error',
    text: 'tailscaled is in use by another user of this machine',
    fix: 'check "journalctl -u tailscaled -n 30"',
  },
  'needs-login': {
    severity: 'error',
    text: 'this machine is not signed in to a tailnet (NeedsLogin)',
    fix: 'run "tailscale-auth"; if it failed earlier, check "journalctl -u tailscale-auth -n 20". On a machine without the tag, its owner runs "tailscale up"',
  },
  'needs-approval': {
    severity: 'error',
    text: 'this machine is waiting for approval in the tailnet (NeedsMachineAuth)',
    fix: 'approve it in the admin console, or sign in with a pre-authorised key',
  },
  'tailscale-down': {
    severity: 'error',
    text: 'tailscaled is signed in but switched off (Stopped: "tailscale down")',
    fix: 'run "tailscale-auth" or "tailscale up"',
  },
  'no-tailnet-address': {
    severity: 'error',
    text: 'tailscaled is running but has no address yet',
    fix: 'check "tailscale status"',
  },
  'address-unassigned': {
    severity: 'error',
    text: 'tailscaled is running, but its address {ip} is not assigned to any interface on this machine',
    fix: 'check "ip address show tailscale0" and "journalctl -u tailscaled -n 30"',
  },
  'userspace-networking': {
    severity: 'error',
    text: 'tailscaled is running, but its address {ip} is not assigned to any interface on this machine',
    fix: 'remove --tun=userspace-networking from the tailscaled flags in /etc/default/tailscaled: this flag prevents programs from listening on the address',
  },
  'oauth-client-rejected': {
    severity: 'refusal',
    text: '{host} rejected the OAuth client ({why})',
    fix: 'create an OAuth client with the auth_keys scope in the admin console, and set its ID and secret as TAILSCALE_OAUTH_CLIENT_ID and TAILSCALE_OAUTH_CLIENT_SECRET',
  },
  'oauth-tags': {
    severity: 'refusal',
    text: '{host} refused to create a key ({why})',
    fix: 'in the admin console, give the OAuth client exactly the requested tags ({tags}) or a tag that owns them, and list the tags in tagOwners in the tailnet policy{has}',
  },
  'oauth-scope': {
    severity: 'refusal',
    text: '{host} refused to create a key ({why})',
    fix: 'in the admin console, give the OAuth client the auth_keys (write) scope{has}',
  },
  'key-not-created': {
    severity: 'refusal',
    text: '{host} refused to create a key ({why})',
    fix: 'run "tailscale-auth --dry-run" to check the requested tags',
  },
  'tailscale-api-unreachable': {
    severity: 'refusal',
    text: 'cannot reach {host} ({why})',
    fix: 'check this machine\'s internet connection and DNS with "tailscale netcheck", and check its clock (currently {now})',
  },
  'tailscale-api-busy': {
    severity: 'refusal',
    text: '{host} {how} ({why})',
    fix: 'wait a few minutes, then try again',
  },
  'tailscale-api-invalid': {
    severity: 'refusal',
    text: '{host} sent an invalid response ({bytes} bytes): expected {what}',
    fix: 'check the API URL, and make sure that a captive portal or proxy is not intercepting the request',
  },
  'secret-option-unknown': {
    severity: 'refusal',
    text: 'has an unknown option after the "?"',
    fix: 'use ephemeral, preauthorized or baseURL',
  },
  'secret-ephemeral': {
    severity: 'refusal',
    text: 'has ephemeral=true, so Tailscale would delete the device whenever it is offline',
    fix: 'use ephemeral=false',
  },
  'auth-key-tags': {
    severity: 'refusal',
    text: 'the key may not use these tags',
    fix: 'use a key that has these tags, or make the user who created the key an owner of the tags (tagOwners in the tailnet policy)',
  },
  'auth-key-expired': {
    severity: 'refusal',
    text: 'the key has expired',
    fix: 'create a new key and set it as TAILSCALE_AUTHKEY',
  },
  'auth-key-used': {
    severity: 'refusal',
    text: 'the key has been used',
    fix: 'create a new key and set it as TAILSCALE_AUTHKEY, because the old key could be used only once',
  },
  'auth-key-unknown': {
    severity: 'refusal',
    text: 'the key is unknown',
    fix: 'check that TAILSCALE_AUTHKEY is complete and was created on the right control server (see TAILSCALE_LOGIN_SERVER), or create a new key',
  },
} as const satisfies Entries;
