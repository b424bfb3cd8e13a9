global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - ../monitoring/alerts.yml

scrape_configs:
  - job_name: millrace
    static_configs:
      - targets: ["millrace-1:8092", "millrace-2:8092", "millrace-3:8092"]
