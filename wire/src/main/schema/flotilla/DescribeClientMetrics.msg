# The metrics that one client has pushed to one broker. Needs DESCRIBE on the cluster.
api 32085 DescribeClientMetrics versions 0 flexible 0+ forCommands
request
  user      string  # these three as DescribeClients names them
  clientId  string
  address   string
response
  errorCode  int16
  omitted    int32       # series beyond the limit
  instances  []Instance
    id       string      # the client instance id, as Kafka writes it
    ageMs    int64       # since the last push
    series   []Series
      name    string     # as in /metrics
      labels  string     # as in /metrics, without those that name the client
      value   float64
