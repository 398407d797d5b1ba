# Asks a voter of the metadata group whether a cluster exists: a broker without a metadata log may be part of a cluster that starts, or
# may have lost its disk. Private to brokers.
api 32014 MetadataBegun versions 0 flexible 0+

request
  brokerId    int32      # who asks
  incarnation int64 tag 0            # of its process

response
  errorCode   int16
  begun       bool                   # the group has held an election, or the answering broker has heard of one
  incarnation int64 tag 0            # of the answering process
  voters      []int32 tag 1          # in its controller.quorum.voters
  clusterId   string? = null tag 2   # its ClusterIdentity
  foundingId  string? = null tag 3
  counted     bool tag 4             # it has founded the cluster, after the asking process said that it was empty
