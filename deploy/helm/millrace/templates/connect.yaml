{{- if (.Values.connect).replicas }}
{{- $connect := .Values.connect }}
{{- $name := printf "%s-connect" (include "millrace.name" . | trunc 44 | trimSuffix "-") }}
{{- /* With another name, the Services and the disruption budget of the nodes do not select workers. */}}
{{- $selector := dict "app.kubernetes.io/name" "millrace-connect" "app.kubernetes.io/instance" .Release.Name }}
{{- $labels := merge (dict) $selector (include "millrace.labels" . | fromYaml) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{ toJson $labels }}
data: {{- (.Files.Glob "files/{connect/start,write-client-settings}.sh").AsConfig | nindent 2 }}
---
# Gives each worker the name under which the others reach it. The REST API is only on loopback.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{ toJson $labels }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ toJson $selector }}
  ports:
    - {name: workers, port: 8084}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{ toJson $labels }}
spec:
  serviceName: {{ $name }}
  replicas: {{ $connect.replicas }}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ toJson $selector }}
  template:
    metadata:
      labels: {{ merge (dict) $labels (default dict .Values.podLabels) | toJson }}
      annotations:
        checksum/password: {{ include "millrace.passwordChecksum" . | quote }}
    spec:
      {{- include "millrace.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: 60
      containers:
        - name: connect
          {{- include "millrace.container" (dict "Chart" .Chart "Values" (dict "image" .Values.image "resources" $connect.resources)) | nindent 10 }}
          command:
            - bash
            - /etc/millrace/chart/start.sh
            {{- range $key, $value := $connect.config }}
            - {{ printf "--set=%s=%s" $key (kindIs "string" $value | ternary $value (toJson $value)) | quote }}
            {{- end }}
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_DOMAIN, value: {{ $name }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}}
            - {name: BROKERS, value: {{ include "millrace.brokers" . | quote }}}
            - {name: PROTOCOL, value: {{ include "millrace.protocol" . }}}
            - {name: MILLRACE_CLIENT_CONFIG, value: /tmp/client.properties}
            - {name: MILLRACE_HEAP, value: {{ quote $connect.heap }}}
            {{- with $connect.plugins }}
            - {name: PLUGINS, value: {{ join " " . | quote }}}
            {{- end }}
          ports:
            - {name: workers, containerPort: 8084}
          # There is no liveness probe, because this check also fails while the brokers are away.
          readinessProbe:
            exec:
              command: [curl, -sf, "http://127.0.0.1:8083/health"]
            timeoutSeconds: 15
          volumeMounts:
            - {name: data, mountPath: /var/lib/kafka/data}
            {{- include "millrace.mounts" . | nindent 12 }}
            {{- with $connect.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - {name: chart, configMap: {name: {{ $name }}}}
        {{- include "millrace.clientVolumes" . | nindent 8 }}
        {{- with $connect.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ $connect.storageSize }}
{{- end }}
