package io.flotilla.schemas.protobuf;

import static io.flotilla.schemas.protobuf.Protos.PROTO3;
import static io.flotilla.schemas.protobuf.Protos.parse;
import static io.flotilla.schemas.protobuf.Protos.reference;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.schemas.model.Incompatibility;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtobufCompatibilityTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            int32 a = 1;                            | string b = 2;                           |
            int32 a = 1;                            | optional uint64 renamed = 1;            |
            E a = 1;                                | bool a = 1;                             |
            string a = 1;                           | repeated bytes a = 1;                   |
            repeated M a = 1;                       | M a = 1;                                |
            int32 a = 1;                            | repeated int32 a = 1;                   |
            map<string, M> a = 1;                   | map<string, M> b = 1;                   |
            map<string, M> a = 1;                   | reserved 1;                             |
            int32 a = 1;                            | oneof o { int32 a = 1; int32 b = 2; }   |
            oneof o { int32 a = 1; int32 b = 2; }   | oneof p { int32 a = 1; int32 b = 2; }   |
            oneof o { int32 a = 1; int32 b = 2; }   | int32 a = 1;                            |
            message A {} message B {}               | message B {} message A {}               |
            int32 a = 1;                            | sint32 a = 1;                           | FIELD_SCALAR_KIND_CHANGED #/M/1
            float a = 1;                            | double a = 1;                           | FIELD_SCALAR_KIND_CHANGED #/M/1
            bytes a = 1;                            | M a = 1;                                | FIELD_KIND_CHANGED #/M/1
            map<string, M> a = 1;                   | repeated M a = 1;                       | FIELD_KIND_CHANGED #/M/1
            M a = 1;                                | N a = 1;                                | FIELD_NAMED_TYPE_CHANGED #/M/1
            map<string, M> a = 1;                   | map<int32, M> a = 1;                    | FIELD_SCALAR_KIND_CHANGED #/M/AEntry/1
            repeated int32 a = 1;                   | int32 a = 1;                            | FIELD_NUMERIC_LABEL_CHANGED #/M/1
            optional int32 a = 1;                   | repeated int32 a = 1;                   | FIELD_NUMERIC_LABEL_CHANGED #/M/1
            message A {}                            | int32 a = 1;                            | MESSAGE_REMOVED #/M/A
            message A { int32 a = 1; }              | message A { string a = 1; }             | FIELD_SCALAR_KIND_CHANGED #/M/A/1
            oneof o { int32 a = 1; int32 b = 2; }   | oneof o { int32 a = 1; }                | ONEOF_FIELD_REMOVED #/M/o/2
            int32 a = 1; optional int32 b = 2;      | oneof o { int32 a = 1; int32 b = 2; }   | MULTIPLE_FIELDS_MOVED_TO_ONEOF #/M/o
            oneof o { int32 a = 1; } int32 b = 2;   | oneof o { int32 a = 1; int32 b = 2; }   | FIELD_MOVED_TO_EXISTING_ONEOF #/M/o
            """)
    void judgesChangesInsideAMessage(String writer, String reader, String expected) throws Exception {
        String file = PROTO3 + "message M { %s } message N {} enum E { Z = 0; }";

        assertThat(problems(parse(file.formatted(reader)), parse(file.formatted(writer))))
                .isEqualTo(expected == null ? "" : expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            package a; message M { optional M m = 1; } | package b; message M { optional M m = 1; } | PACKAGE_CHANGED #/
            message M {} message N {}                  | message M {}                               | MESSAGE_REMOVED #/N
            message M {} enum E { A = 1; }             | message N {} message M {}                  |
            message M {}                               | message M { required int32 a = 1; }        | REQUIRED_FIELD_ADDED #/M/1
            message M { optional int32 a = 1; }        | message M { required int32 a = 1; }        | REQUIRED_FIELD_ADDED #/M/1
            message M { required int32 a = 1; }        | message M {}                               | REQUIRED_FIELD_REMOVED #/M/1
            message M { required int32 a = 1; }        | message M { optional int32 a = 1; }        |
            """)
    void judgesChangesOfAFile(String writer, String reader, String expected) throws Exception {
        assertThat(problems(parse(reader), parse(writer))).isEqualTo(expected == null ? "" : expected);
    }

    @Test
    void followsRecursiveTypesIntoReferences() throws Exception {
        String root = PROTO3 + "import 'n'; message M { p.N n = 1; }";
        String node = PROTO3 + "package p; message N { N next = 1; %s v = 2; }";

        assertThat(problems(
                        parse(root, reference("n", node.formatted("string"))),
                        parse(root, reference("n", node.formatted("int32")))))
                .isEqualTo("FIELD_SCALAR_KIND_CHANGED #/p.N/2");
    }

    @Test
    void givesAtMostAHundredReasons() throws Exception {
        String many =
                IntStream.range(0, 150).mapToObj(i -> "message M" + i + " {}").collect(Collectors.joining());

        assertThat(parse(PROTO3).problemsReading(parse(many)))
                .hasSize(100)
                .extracting(Incompatibility::kind)
                .containsOnly("MESSAGE_REMOVED");
    }

    private static String problems(ProtobufSchema reader, ProtobufSchema writer) {
        return reader.problemsReading(writer).stream()
                .map(problem -> problem.kind() + " " + problem.path())
                .collect(Collectors.joining(", "));
    }
}
