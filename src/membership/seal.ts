// Interface for signatures. The agent uses Ed25519 with the node's identity key; the simulator uses a cheap fake.

export interface Seal {
  /** This node's public key, in the same encoding as in member records. */
  readonly publicKey: string;
  /** Signs `text` with this node's key. */
  sign(text: string): string;
  verify(publicKey: string, text: string, signature: string): boolean;
  /** Derives the node ID from a public key; empty if the key is invalid. */
  idOf(publicKey: string): string;
}
