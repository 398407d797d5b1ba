# The clients that are connected to one broker. Needs DESCRIBE on the cluster.
api 32084 DescribeClients versions 0 flexible 0+ forCommands
request
  search  string  # only clients with this text in one of their five names, in any case
  only    Names?  # if not null, only the client with exactly these names
    user      string
    clientId  string
    address   string
response
  errorCode  int16
  omitted    int32                     # clients that match, beyond the limit
  clients    []Client                  # the busiest first; each sums the connections that agree in the five names
    user                    string
    clientId                string
    address                 string
    software                string     # empty if the client did not say, like the version
    version                 string
    connections             int32
    ageMs                   int64      # of the oldest connection
    idleMs                  int64      # since the last request
    requests                int64
    requestBytes            int64
    responseBytes           int64
    requestBytesPerSecond   int64      # these two are -1 unless somebody also asked in the last half minute
    responseBytesPerSecond  int64
    pushesMetrics           bool
    racks                   []Rack tag 0  # the client.rack values in its fetches, the busiest few; empty from older releases
      name                  string
      crossRack             bool       # this broker is not in that rack
      bytesPerSecond        int64      # of records, over the last 30 to 60 s
  brokerRacks  []string tag 0          # of all registered brokers
