#!/bin/sh
# Kills all processes in the control group $1 at once. The group may have just ended.
echo 1 >"$1/cgroup.kill" || [ ! -d "$1" ]
