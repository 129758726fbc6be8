#!/usr/bin/env bash
# One hunt as a Slurm array, in a folder that all nodes share. Arguments go to each
# `faultline hunt`.
#
#   job=$(sbatch --parsable examples/hunt/slurm.sh)
#   sbatch --dependency "afterany:$job" --wrap 'faultline hunt merge hunt-*/'
#
# A shard that is queued again (`scontrol requeue`, or after a failure of its node) goes on from its
# corpus.
#SBATCH --job-name=faultline-hunt
#SBATCH --requeue
#SBATCH --array=1-16
#SBATCH --cpus-per-task=4
#SBATCH --mem-per-cpu=1G
#SBATCH --time=01:10:00
exec "${FAULTLINE:-faultline}" hunt --budget "${BUDGET:-1h}" --jobs "$SLURM_CPUS_PER_TASK" \
  --shard "$SLURM_ARRAY_TASK_ID/$SLURM_ARRAY_TASK_MAX" "$@"
