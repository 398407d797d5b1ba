import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.CachedSchemaRegistryClient;
import org.apache.flink.avro.shaded.org.apache.avro.Schema;
import org.apache.flink.avro.shaded.org.apache.avro.generic.GenericDatumReader;
import org.apache.flink.avro.shaded.org.apache.avro.generic.GenericDatumWriter;
import org.apache.flink.avro.shaded.org.apache.avro.generic.GenericRecord;
import org.apache.flink.avro.shaded.org.apache.avro.generic.GenericRecordBuilder;
import org.apache.flink.avro.shaded.org.apache.avro.io.DecoderFactory;
import org.apache.flink.avro.shaded.org.apache.avro.io.EncoderFactory;
import org.apache.flink.formats.avro.registry.confluent.ConfluentSchemaRegistryCoder;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Writes or reads orders as Flink's format avro-confluent does. SchemaClientsTest describes the arguments. */
final class SchemasFlink {
    private static final Schema ORDER = new Schema.Parser().parse("""
            {"type": "record", "name": "Order", "namespace": "shop", "fields": [
              {"name": "item", "type": "string"},
              {"name": "quantity", "type": "int"},
              {"name": "price", "type": {"type": "record", "name": "Money", "fields": [{"name": "cents", "type": "int"}]}}]}
            """);

    public static void main(String[] args) throws Exception {
        List<String> topics = List.of(args[2].split(","));
        Map<String, Object> kafka = new HashMap<>(Map.of("bootstrap.servers", args[3]));
        Map<String, Object> http = new HashMap<>();
        if (args.length > 4) {
            kafka.put("security.protocol", "SASL_SSL");
            kafka.put("ssl.truststore.type", "PEM");
            kafka.put("ssl.truststore.location", args[4]);
            kafka.put("sasl.mechanism", "SCRAM-SHA-512");
            kafka.put(
                    "sasl.jaas.config",
                    "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                            .formatted(args[5], args[6]));
            http.put("schema.registry.ssl.truststore.type", "PEM");
            http.put("schema.registry.ssl.truststore.location", args[4]);
            http.put("basic.auth.credentials.source", "USER_INFO");
            http.put("basic.auth.user.info", args[5] + ":" + args[6]);
        }
        var registry = new CachedSchemaRegistryClient(args[1], 100, http);
        if (args[0].equals("write")) {
            write(kafka, registry, topics);
        } else {
            read(kafka, registry, topics);
        }
    }

    private static void write(Map<String, Object> kafka, CachedSchemaRegistryClient registry, List<String> topics)
            throws Exception {
        GenericRecord price = new GenericRecordBuilder(ORDER.getField("price").schema())
                .set("cents", 250)
                .build();
        GenericRecord order = new GenericRecordBuilder(ORDER)
                .set("item", "anchor")
                .set("quantity", 2)
                .set("price", price)
                .build();
        try (var producer = new KafkaProducer<>(kafka, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (String topic : topics) {
                var bytes = new ByteArrayOutputStream();
                new ConfluentSchemaRegistryCoder(topic + "-value", registry).writeSchema(ORDER, bytes);
                new GenericDatumWriter<>(ORDER).write(order, EncoderFactory.get().directBinaryEncoder(bytes, null));
                producer.send(new ProducerRecord<>(topic, bytes.toByteArray())).get();
            }
        }
    }

    private static void read(Map<String, Object> kafka, CachedSchemaRegistryClient registry, List<String> topics)
            throws Exception {
        kafka.put("auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(kafka, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(
                    topics.stream().map(topic -> new TopicPartition(topic, 0)).toList());
            int left = 2 * topics.size();
            for (int polls = 0; left > 0 && polls < 60; polls++) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    var bytes = new ByteArrayInputStream(record.value());
                    Schema writer = new ConfluentSchemaRegistryCoder(registry).readSchema(bytes);
                    GenericRecord order = new GenericDatumReader<GenericRecord>(writer, ORDER)
                            .read(null, DecoderFactory.get().binaryDecoder(bytes, null));
                    Object cents = ((GenericRecord) order.get("price")).get("cents");
                    System.out.println(
                            record.topic() + " " + order.get("item") + " " + order.get("quantity") + " " + cents);
                    left--;
                }
            }
        }
    }
}
