// The interface for copying a role's state folder to nodes that may need to take over the role. The agent implements it
// (agent/replication/state-copies.ts).

import type { Counterpart } from './counterparts.ts';

/** Called when another node has stored a copy. `isCopied` says whether that copy has a path of the folder. */
export type OnCopied = (isCopied: (path: string) => boolean) => Promise<void>;

export interface Copies {
  /**
   * Completes or rolls back a `materialise` call that was interrupted by a crash, and refills the files that a power cut has emptied. Call
   * this before anything uses or creates `folder`.
   */
  recover(folder: string): Promise<void>;
  /**
   * Lets other nodes copy `folder`. Call this while the node holds the role; `token` is the assignment's fencing token. Repeated calls have
   * no effect.
   */
  hold(token: number, folder: string, onCopied?: OnCopied): Promise<void>;
  /** Why the held folder has not been offered to other nodes for a while; undefined if it has. */
  problem(): string | undefined;
  /**
   * Saves the folder's final state as the local copy, and stops watching the folder. Call this only after all programs have stopped writing
   * to the folder.
   */
  release(): Promise<unknown>;
  /** Starts copying each new version of the folder from `holder`; pass undefined to stop copying. */
  follow(holder: Counterpart | undefined): void;
  /** Identifies this node's newest copy, whether saved locally or fetched from another node. Returns undefined if there is no copy. */
  newest(): CopyName | undefined;
  /** Fetches the newest copy from `peers` and updates the local copy. Stops trying after the timeout. */
  newestFrom(
    peers: readonly Counterpart[],
    timeoutMs: number,
  ): Promise<{
    readonly copy: CopyName | undefined;
    /** Peers with a newer copy that could not be fetched. */
    readonly missed: readonly (CopyName & { readonly id: string })[];
    /** IDs of the peers that did not say which copy they have. Any of them may have a newer one. */
    readonly silent: readonly string[];
  }>;
  /**
   * Replaces `folder` with the local copy, owned by `owner`. Keeps the old folder under another name.
   * @throws Error if there is no copy
   */
  materialise(folder: string, owner: string): Promise<unknown>;
}

/** Identifies one version of the state folder by the role holder's fencing token and a generation number. */
export interface CopyName {
  readonly token: number;
  /** Increases with each new version under the same token, even across restarts of the holder's agent. The numbers are not consecutive. */
  readonly generation: number;
}

/** How the program that owns a state folder writes to it. */
export interface FolderRules {
  /** Whether to exclude files and folders with this name, at any depth. */
  readonly excluded: (name: string) => boolean;
  /** Suffix for the previous version of a file, such as `.old`. */
  readonly formerSuffix: string;
}
