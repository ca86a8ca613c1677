#!/bin/sh
# A task of "clusterctl doctor test": counts the ranks with a reduction. Each task compiles for itself, so it needs no shared folder.
set -eu
command -v mpicc >/dev/null || exec echo 'no mpicc'
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
mpicc -x c - -o "$folder/count" <<'END'
#include <mpi.h>
#include <stdio.h>
int main(int argc, char **argv) {
  int one = 1, sum;
  MPI_Init(&argc, &argv);
  MPI_Allreduce(&one, &sum, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
  printf("ranks %d\n", sum);
  return MPI_Finalize();
}
END
"$folder/count"
