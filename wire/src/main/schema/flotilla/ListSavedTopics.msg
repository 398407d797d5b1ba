# Lists one page of the topics in the object store that this cluster could restore. Any broker answers. Needs ALTER on the cluster.
api 32070 ListSavedTopics versions 0 flexible 0+
request
  cursor           string          # empty for the first page
response
  errorCode        int16
  errorMessage     string? = null
  cursor           string? = null  # of the next page; null after the last
  topics           []Topic
    clusterId      string
    topicId        uuid
    name           string
    savedMs        int64           # when its settings were last saved
  problems         []string        # saved topics that cannot be read
