<%-- How a key chooses its partition, if the form names none. --%>
<label>Partitioner <select name="partitioner">
  <option value="">As the topic's keys</option>
  <option value="java">Java</option>
  <option value="librdkafka">librdkafka (Python, Go, .NET, kcat)</option>
</select></label>
