{{/* Short enough for the suffixes of pods, Services and revisions. */}}
{{- define "millrace.name" -}}
{{- $name := contains "millrace" .Release.Name | ternary .Release.Name (printf "%s-millrace" .Release.Name) -}}
{{ .Values.fullnameOverride | default $name | replace "." "-" | trunc 48 | trimSuffix "-" }}
{{- end }}

{{- define "millrace.podDomain" -}}
{{ include "millrace.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "millrace.selector" -}}
app.kubernetes.io/name: millrace
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "millrace.labels" -}}
{{ include "millrace.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- define "millrace.protocol" -}}
{{ if .Values.auth.existingSecret }}SASL_SSL{{ else if .Values.tls.existingSecret }}SSL{{ else }}PLAINTEXT{{ end }}
{{- end }}

{{/* What all containers have in common. */}}
{{- define "millrace.container" -}}
image: {{ printf "%s:%v" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
resources: {{ toJson .Values.resources }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}
