# One hunt as an indexed job (Kubernetes 1.31 or later). It needs a volume that all pods can write
# to, and the image of the package:
#
#   ./dev package && podman build -f packaging/Containerfile -t faultline build/package     # then push it to your registry
#
# A shard that finds something counts as failed, and the others go on. One that is evicted or killed
# starts again, and goes on from its corpus. Afterwards, on the volume: faultline hunt merge hunt-*/
apiVersion: batch/v1
kind: Job
metadata:
  name: faultline-hunt
spec:
  completionMode: Indexed
  completions: 16
  parallelism: 16
  backoffLimitPerIndex: 3
  podFailurePolicy:
    rules:
      - { action: FailIndex, onExitCodes: { operator: In, values: [1, 2] } }
  template:
    spec:
      restartPolicy: Never
      securityContext: { fsGroup: 1000 }  # the user of the image
      containers:
        - name: hunt
          image: faultline
          workingDir: /hunts
          command: [faultline]
          args: [hunt, --budget, 1h, --jobs, "4", --shard, "$(JOB_COMPLETION_INDEX)/16"]
          resources:
            requests: { cpu: "4", memory: 4Gi }
          volumeMounts:
            - { name: hunts, mountPath: /hunts }
      volumes:
        - name: hunts
          persistentVolumeClaim: { claimName: faultline-hunts }
