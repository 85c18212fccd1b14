# Gives each pod its name, also before it is ready: it needs its peers to become so.
apiVersion: v1
kind: Service
metadata:
  {{- include "quorate.metadata" (list . "node" "-nodes") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "quorate.labels" (list . "node") | nindent 4 }}
  ports:
    - {name: client, port: 7400}
    - {name: peer, port: 7401}
    - {name: admin, port: 7402}
    - {name: monitoring, port: 7403}
---
# The seed for programs. It has unready pods too, since all nodes may be restoring data at once, and they serve meanwhile.
apiVersion: v1
kind: Service
metadata:
  {{- include "quorate.metadata" (list . "node" "") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "quorate.labels" (list . "node") | nindent 4 }}
  ports:
    - {name: client, port: 7400}
{{- if .Values.outside.enabled }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "quorate.metadata" (list . "node" "-outside") | nindent 2 }}
  {{- with .Values.outside.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  type: {{ .Values.outside.type }}
  selector:
    {{- include "quorate.labels" (list . "node") | nindent 4 }}
  ports:
    - {name: client, port: 7400}
{{- end }}
