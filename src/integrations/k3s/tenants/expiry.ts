// Decides when an expiry closes a namespace.
import { currentTenantsIn, type Tenant, tenantsIn } from '../../../model/namespaces.ts';
import type { ClusterView } from '../../../model/view.ts';

/**
 * Like {@link currentTenantsIn}, but a clock that is not trusted closes no namespace, because that stops pods and revokes tokens.
 * @param open the namespaces whose users still have access
 */
export async function tenantsToKeep(
  view: Pick<ClusterView, 'settings' | 'wallMs'>,
  open: readonly string[],
  trustedMs: () => Promise<number | undefined>,
): Promise<readonly Tenant[]> {
  const current = currentTenantsIn(view);
  const closing = tenantsIn(view)
    .filter(({ id, namespace }) => open.includes(namespace) && !current.some(each => each.id === id))
    .map(({ id }) => id);
  if (closing.length === 0) return current;
  const wallMs = await trustedMs();
  return wallMs === undefined ? currentTenantsIn(view, closing) : currentTenantsIn({ ...view, wallMs });
}
