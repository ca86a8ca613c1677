// Tests how a reservation is made again. The lines are from SLURM 24.11.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  creationsOf,
  reservationFrom,
} from '../../../../src/integrations/slurm/controller/reservation-list.ts';

const line = (middle: string) =>
  `ReservationName=r StartTime=1000 EndTime=5000 Duration=01:06:40 Nodes=a,b NodeCnt=2 CoreCnt=12 Features=(null) PartitionName=(null) ${middle} Users=ada Groups=(null) Accounts=(null) Licenses=(null) State=ACTIVE BurstBuffer=(null) MaxStartDelay=(null) Comment=for Users=all`;
const again = (middle: string, nowS: number) =>
  creationsOf(reservationFrom(line(middle), ['a', 'b']), ['a'], nowS).map(each => each.join(' '));
const rest = 'Users=ada Comment=for Users=all';

test('a reservation keeps its times, and its part of the nodes that remain', () => {
  assert.deepEqual(again('Flags=SPEC_NODES,MAGNETIC   NodeName=a CoreIDs=0-5 TRES=cpu=12,gres/gpu=2', 500), [
    `ReservationName=r StartTime=uts1000 EndTime=uts5000 Nodes=a Flags=MAGNETIC,IGNORE_JOBS CoreCnt=6 TRES=gres/gpu=1 ${rest}`,
  ]);
  assert.deepEqual(again('Flags=SPEC_NODES TRES=cpu=12', 6000), []);
});

test('a daily reservation that is under way keeps both this turn and its hour', () => {
  assert.deepEqual(again('Flags=DAILY,SPEC_NODES TRES=cpu=12', 2000), [
    `ReservationName=r StartTime=uts87400 EndTime=uts91400 Nodes=a Flags=DAILY,IGNORE_JOBS ${rest}`,
    `ReservationName=r-until-5000 StartTime=now EndTime=uts5000 Nodes=a Flags=IGNORE_JOBS ${rest}`,
  ]);
});
