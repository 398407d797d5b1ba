# A broker that starts tells the metadata leader who it is. Refused while another process with its id is alive. Private to
# brokers.
api 32010 RegisterBroker versions 0-1 flexible 0+ onController

request
  brokerId      int32
  incarnation   int64
  clusterId     string?    = null    # of the broker's data directories; null when they are new
  host          string
  port          int32
  rack          string?    = null
  directories   []uuid  1+ ignorable   # its log directories, by the ids in their meta.properties
  features      []Feature  1+ tag 0    # what it supports
    name          string
    highestLevel  int16
  holdsLevels   bool       1+ tag 1    # it forbids automatic upgrades of feature levels
  endpoints     []Endpoint 1+ tag 2    # its listeners for clients; skipped and dropped like the features
    listener      string
    host          string
    port          int32
  configuredClusterId string? 1+ = null tag 3   # its cluster.id: a new cluster takes it, and another cluster refuses the broker

response
  errorCode     int16
  errorMessage  string?    = null
  clusterId     string?    = null
  brokers       []Broker   1+ tag 0 ignorable   # the registered ones: the metadata leader may be missing from the caller's controller.quorum.voters
    brokerId    int32
    host        string
    port        int32
  foundingId    string? 1+ = null tag 40 ignorable   # see ClusterIdRecord
