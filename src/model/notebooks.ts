// What the job of a notebook and the firewalls must agree on.

/** Each notebook listens on one of these TCP ports. They are above those of the editors' sshd, and below the NodePorts of Kubernetes. */
export const notebookPorts = { first: 24_000, last: 24_999 } as const;
