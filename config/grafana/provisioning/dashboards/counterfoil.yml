# Provisions the dashboard for the Grafana service in docker-compose.yml.
apiVersion: 1
providers:
  - name: counterfoil
    type: file
    options:
      path: /var/lib/grafana/dashboards
