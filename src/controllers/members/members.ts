// The members controller: describes a change of the tags. The other controllers read them from the view.
import type { Tags } from '../../model/members.ts';
import { memberSettingsIn, membersShape, tagsIn } from '../../model/members.ts';
import { firstIssue } from '../../model/schema.ts';
import type { Controller } from '../../reconcile/controller.ts';

const textOf = (tags: Tags = {}) =>
  Object.entries(tags)
    .map(pair => pair.join('='))
    .sort()
    .join(', ') || 'none';

export const membersController = {
  name: 'members',
  settings: {
    // A file that was written before the machine joined does not have its kind.
    retagged: async (_host, view, next) =>
      view.nodes
        .filter(
          ({ name, tags }) =>
            (tags.kind === 'laptop' || tags.kind === 'workstation') && tagsIn(next, name).kind === undefined,
        )
        .map(({ name, tags }) => `treat ${name} as a server, and no longer as a ${tags.kind}`),
    async validate(_host, view, wanted) {
      const before = memberSettingsIn(view);
      const { data, error } = membersShape.safeParse(wanted);
      if (!data) return firstIssue(error, () => ['tags']);
      const entries = Object.entries(data).filter(([, { tags }]) => Object.keys(tags).length > 0);
      const after = Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
      const changes = Object.keys({ ...before, ...after }).flatMap(name => {
        const was = textOf(before[name]?.tags);
        const is = textOf(after[name]?.tags);
        const note = view.nodes.some(each => each.name === name) ? '' : ', which is not in the cluster yet';
        return was === is ? [] : `tags of ${name}${note}: ${is} (was: ${was})`;
      });
      return { settings: after, changes };
    },
  },
} satisfies Controller;
