# The records of share groups in __consumer_offsets. Each key's comment gives the type that precedes it.

# Type 10.
data ShareGroupMemberMetadataKey versions 0
  groupId   string
  memberId  string

data ShareGroupMemberMetadataValue versions 0 flexible 0+
  rackId                string?
  clientId              string
  clientHost            string
  subscribedTopicNames  []string

# Type 11.
data ShareGroupMetadataKey versions 0
  groupId  string

data ShareGroupMetadataValue versions 0 flexible 0+
  epoch         int32
  metadataHash  int64

# Type 12.
data ShareGroupTargetAssignmentMetadataKey versions 0
  groupId  string

data ShareGroupTargetAssignmentMetadataValue versions 0 flexible 0+
  assignmentEpoch      int32
  assignmentTimestamp  int64  tag 0 ignorable

# Type 13.
data ShareGroupTargetAssignmentMemberKey versions 0
  groupId   string
  memberId  string

data ShareGroupTargetAssignmentMemberValue versions 0 flexible 0+
  topicPartitions  []Topic
    topicId        uuid
    partitions     []int32

# Type 14.
data ShareGroupCurrentMemberAssignmentKey versions 0
  groupId   string
  memberId  string

data ShareGroupCurrentMemberAssignmentValue versions 0 flexible 0+
  memberEpoch          int32
  previousMemberEpoch  int32
  state                int8
  assignedPartitions   []Topic
    topicId            uuid
    partitions         []int32
