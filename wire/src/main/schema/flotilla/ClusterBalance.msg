# Metadata records of the balancer. See broker.metadata.BalanceState.

# A broker's state from now on.
data ClusterBrokerStateRecord versions 0 flexible 0+
  brokerId      int32
  state         int8       # see BrokerState

# Partitions whose replicas a user chose, or that the balancer may move again.
data ClusterPinRecord versions 0 flexible 0+
  topicId       uuid
  partitions    []int32
  pinned        bool

# What the balancer is doing; replaces the earlier record.
data ClusterRebalanceRecord versions 0 flexible 0+
  requested     bool       # an operator asked for a rebalance, which has not ended yet
  copying       bool       # moves of the balancer may be in progress, so leaders throttle what learners copy
