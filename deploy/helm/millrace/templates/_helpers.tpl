{{/* Short enough for the suffixes of pods, Services and revisions. */}}
{{- define "millrace.name" -}}
{{- $name := contains "millrace" .Release.Name | ternary .Release.Name (printf "%s-millrace" .Release.Name) -}}
{{ .Values.fullnameOverride | default $name | replace "." "-" | trunc 48 | trimSuffix "-" }}
{{- end }}

{{- define "millrace.podDomain" -}}
{{ include "millrace.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* Every name of the two Services, and the user's own. */}}
{{- define "millrace.httpHosts" -}}
{{- $hosts := list }}
{{- range list "" "-nodes" }}
  {{- $service := print (include "millrace.name" $) . }}
  {{- $qualified := print $service "." $.Release.Namespace }}
  {{- $hosts = concat $hosts (list $service $qualified (print $qualified ".svc") (print $qualified ".svc." $.Values.clusterDomain)) }}
{{- end }}
{{- get (default dict .Values.config) "http.allowed.hosts" | append $hosts | compact | join "," }}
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

{{- define "millrace.serviceAccount" -}}
{{ (.Values.serviceAccount).name | default (include "millrace.name" .) | quote }}
{{- end }}

{{/* What all pods have in common. OpenShift assigns the ids itself, and refuses others. */}}
{{- define "millrace.pod" -}}
{{- $security := default dict .Values.podSecurityContext -}}
serviceAccountName: {{ include "millrace.serviceAccount" . }}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: {{ empty .Values.openshift | ternary $security (omit $security "runAsUser" "runAsGroup" "fsGroup") | toJson }}
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}

{{- define "millrace.mounts" -}}
- {name: chart, mountPath: /etc/millrace/chart}
- {name: tmp, mountPath: /tmp}
{{- if .Values.tls.existingSecret }}
- {name: tls, mountPath: /etc/millrace/tls}
{{- end }}
{{- if .Values.auth.existingSecret }}
- {name: auth, mountPath: /etc/millrace/auth}
{{- end }}
{{- end }}

{{/* Clients get the CA certificate, but not the private key of the nodes. */}}
{{- define "millrace.clientVolumes" -}}
- {name: tmp, emptyDir: {medium: Memory}}
{{- with .Values.tls.existingSecret }}
- {name: tls, secret: {secretName: {{ quote . }}, items: [{key: ca.crt, path: ca.crt}]}}
{{- end }}
{{- with .Values.auth.existingSecret }}
- {name: auth, secret: {secretName: {{ quote . }}}}
{{- end }}
{{- end }}

{{/* Where clients bootstrap. The certificate has the names of the pods, but perhaps not that of the Service. */}}
{{- define "millrace.brokers" -}}
{{- range until (int .Values.voters) }}
  {{- if . }},{{ end }}{{ include "millrace.name" $ }}-{{ . }}.{{ include "millrace.podDomain" $ }}:9092
{{- end }}
{{- end }}

{{/* Makes an upgrade replace the pods if the password has changed. The Secret's uid salts the hash. */}}
{{- define "millrace.passwordChecksum" -}}
{{- with .Values.auth.existingSecret }}
  {{- with lookup "v1" "Secret" $.Release.Namespace . }}{{ print .metadata.uid (.data).password | sha256sum | trunc 16 }}{{ end }}
{{- end }}
{{- end }}
