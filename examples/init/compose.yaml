services:
  billing:
    build: .
    environment:
      BROKERS: events:9092
      DATABASE: postgresql://shop:${DB_PASSWORD:-local}@db/shop
    depends_on: [events, db]

  events:
    image: apache/kafka:4.0.0

  db:
    image: postgres:15
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD: ${DB_PASSWORD:-local}
    volumes:
      - ./schema.sql:/docker-entrypoint-initdb.d/schema.sql

  dashboard:
    image: grafana/grafana
