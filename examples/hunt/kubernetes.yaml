# One hunt as an indexed job (Kubernetes 1.29 or later). It needs an image with the program, and a volume that all pods can write
# to. A shard that finds something counts as failed, and the others go on. Afterwards, on the volume: faultline hunt merge hunt-*/
apiVersion: batch/v1
kind: Job
metadata:
  name: faultline-hunt
spec:
  completionMode: Indexed
  completions: 16
  parallelism: 16
  backoffLimitPerIndex: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: hunt
          image: faultline:latest
          workingDir: /hunts
          command: [faultline, hunt, --budget, 1h, --jobs, "4", --shard, "$(JOB_COMPLETION_INDEX)/16"]
          resources:
            requests: { cpu: "4", memory: 4Gi }
          volumeMounts:
            - { name: hunts, mountPath: /hunts }
      volumes:
        - name: hunts
          persistentVolumeClaim: { claimName: faultline-hunts }
