// Defines all scenarios except those about Kubernetes and large clusters, which have their own test files.
import './bootstrap-scenarios.ts';
import './change-scenarios.ts';
import './disk-scenarios.ts';
import './election-scenarios.ts';
import './fence-scenarios.ts';
import './history-scenarios.ts';
import './hostile-scenarios.ts';
import './membership-scenarios.ts';
import './operator-scenarios.ts';
import './role-lease-scenarios.ts';
import './slurm-scenarios.ts';
