{{- if (.Values.apply).file }}
{{- $apply := .Values.apply }}
{{- $name := printf "%s-apply" (include "millrace.name" .) }}
{{- /* With another name, the Services and the disruption budget of the nodes do not select the Job's pod. */}}
{{- $labels := merge (dict "app.kubernetes.io/name" "millrace-apply") (include "millrace.labels" . | fromYaml) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{ toJson $labels }}
data:
  cluster.yaml: {{ toJson $apply.file }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  labels: {{ toJson $labels }}
  annotations:
    # Not after a rollback, because an old file could prune newer topics.
    helm.sh/hook: post-install,post-upgrade
spec:
  backoffLimit: 2
  activeDeadlineSeconds: 1800
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels: {{ merge (dict) $labels (default dict .Values.podLabels) | toJson }}
    spec:
      {{- include "millrace.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: apply
          {{- include "millrace.container" (dict "Chart" .Chart "Values" (dict "image" .Values.image "resources" (default dict $apply.resources))) | nindent 10 }}
          command:
            - bash
            - /etc/millrace/chart/apply.sh
            - /etc/millrace/apply/cluster.yaml
            {{- with $apply.prune }}
            - --prune-only={{ join "," . }}
            {{- end }}
            {{- if $apply.allowDataLoss }}
            - --allow-data-loss
            {{- end }}
          env:
            - {name: BROKERS, value: {{ include "millrace.brokers" . | quote }}}
            - {name: REPLICAS, value: {{ quote .Values.replicas }}}
            - {name: PROTOCOL, value: {{ include "millrace.protocol" . }}}
            - {name: MILLRACE_CLIENT_CONFIG, value: /tmp/client.properties}
          {{- with $apply.existingSecret }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          volumeMounts:
            - {name: apply, mountPath: /etc/millrace/apply}
            {{- include "millrace.mounts" . | nindent 12 }}
      volumes:
        - {name: apply, configMap: {name: {{ $name }}}}
        - {name: chart, configMap: {name: {{ include "millrace.name" . }}}}
        {{- include "millrace.clientVolumes" . | nindent 8 }}
{{- end }}
