// The bounded fields of which reports are made.
import { z } from 'zod';
import { reportListMax, textLengthMax } from './limits.ts';
import { isProblemCode, newProblem, type Problem } from './problems/catalogue.ts';

/** Text that is safe to show in a terminal or a log. */
export const safeText = z
  .string()
  .max(textLengthMax)
  .refine(value => !/\p{Cc}/u.test(value));
export const count = z.int().min(0);
export const list = <Item extends z.ZodType>(item: Item) => z.array(item).max(reportListMax).readonly();

/** A code that only a newer agent knows is shown with its arguments. */
export const problemShape = z
  .object({ code: safeText, args: z.record(safeText, z.union([safeText, z.number()])) })
  .transform(({ code, args }): Problem => {
    if (isProblemCode(code)) return { code, args };
    const pairs = Object.entries(args).map(([name, value]) => `${name}: ${value}`);
    return newProblem('from-newer-agent', { code, args: pairs.join(', ') || 'no details' });
  });
