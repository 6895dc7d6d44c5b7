# An example of the Secret that the nodes read. Fill in the values, and never commit the result.
apiVersion: v1
kind: Secret
metadata:
  name: signalbox
  labels: { app.kubernetes.io/name: signalbox }
type: Opaque
stringData:
  # At least 20 characters.
  admin-key: ""
  # At least 16 characters, known only to the nodes.
  cluster-secret: ""
  # Requires PostgreSQL 15 or newer and one database per cluster. For a private CA, replace sslfactory with
  # sslrootcert=FILE and mount that file.
  database-url: jdbc:postgresql://postgres.example.internal:5432/signalbox?sslmode=verify-full&sslfactory=org.postgresql.ssl.DefaultJavaSSLFactory
  database-user: signalbox
  database-password: ""
