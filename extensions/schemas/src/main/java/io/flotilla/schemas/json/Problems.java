package io.flotilla.schemas.json;

import io.flotilla.schemas.model.Incompatibility;
import io.flotilla.schemas.text.JsonText;
import java.util.ArrayList;
import java.util.List;

/** The first hundred reasons why a subschema cannot read another's values, with paths relative to it. */
final class Problems {
    private static final int MAX = 100;

    private final List<Incompatibility> list = new ArrayList<>();

    /** The path of a keyword's member, as in a JSON pointer. */
    static String path(String keyword, Object member) {
        return "/" + keyword + "/"
                + JsonText.excerpt(member.toString()).replace("~", "~0").replace("/", "~1");
    }

    void add(String kind, String path, String description) {
        if (list.size() < MAX) {
            list.add(new Incompatibility(kind, path, description));
        }
    }

    void addAll(String path, Problems nested) {
        for (int i = 0; i < nested.list.size() && list.size() < MAX; i++) {
            Incompatibility problem = nested.list.get(i);
            add(problem.kind(), path + problem.path(), problem.description());
        }
    }

    boolean isEmpty() {
        return list.isEmpty();
    }

    /** Grows with the memory that the reasons take. */
    long cost() {
        return list.stream()
                .mapToLong(problem -> 1 + problem.path().length() / 16)
                .sum();
    }

    List<Incompatibility> fromRoot() {
        return list.stream()
                .distinct()
                .map(problem -> {
                    String path = problem.path().isEmpty() ? "#/" : "#" + problem.path();
                    return new Incompatibility(
                            problem.kind(), path, problem.description() + " (at path '" + path + "')");
                })
                .toList();
    }
}
