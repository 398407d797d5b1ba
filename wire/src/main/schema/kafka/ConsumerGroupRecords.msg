# The records of consumer groups (KIP-848) in __consumer_offsets. Keys name a group, or a group and a member or regular expression.
# Those of share and streams groups have the same two layouts.
data ConsumerGroupMetadataKey versions 0
  groupId  string

data ConsumerGroupMemberMetadataKey versions 0
  groupId   string
  memberId  string

data ConsumerGroupMetadataValue versions 0 flexible 0+
  epoch         int32
  metadataHash  int64  tag 0

data ConsumerGroupMemberMetadataValue versions 0 flexible 0+
  instanceId             string?
  rackId                 string?
  clientId               string
  clientHost             string
  subscribedTopicNames   []string
  subscribedTopicRegex   string?
  rebalanceTimeoutMs     int32           = -1
  serverAssignor         string?
  classicMemberMetadata  ClassicMember?  tag 0
    sessionTimeoutMs     int32
    supportedProtocols   []ClassicProtocol
      name               string
      metadata           bytes

# Share and streams groups have the same layout.
data ConsumerGroupTargetAssignmentMetadataValue versions 0 flexible 0+
  assignmentEpoch      int32
  assignmentTimestamp  int64  tag 0 ignorable

data ConsumerGroupTargetAssignmentMemberValue versions 0 flexible 0+
  topicPartitions  []Topic
    topicId        uuid
    partitions     []int32

data ConsumerGroupCurrentMemberAssignmentValue versions 0 flexible 0+
  memberEpoch                  int32
  previousMemberEpoch          int32
  state                        int8
  assignedPartitions           []AssignedTopic
    topicId                    uuid
    partitions                 []int32
    assignmentEpochs           []int32?  tag 0
  partitionsPendingRevocation  []AssignedTopic

data ConsumerGroupRegularExpressionValue versions 0 flexible 0+
  topics     []string
  version    int64
  timestamp  int64
