package io.flotilla.cli.apply;

import io.flotilla.cli.apply.Change.Detail;
import io.flotilla.cli.output.Escapes;
import io.flotilla.cli.output.Json;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** Prints a plan for people or programs. */
final class PlanFormat {
    private PlanFormat() {}

    static void text(Plan plan, PrintWriter out) {
        for (int i = 0; i < plan.changes.size(); i++) {
            Change change = plan.changes.get(i);
            String sign = switch (change.step().action) {
                case "create" -> "+";
                case "delete" -> "-";
                default -> "~";
            };
            String status = plan.failure() == null ? "" : " (" + status(plan, i) + ")";
            out.println(Escapes.line(sign + " " + change.step().kind + " " + change.name() + status));
            change.details().forEach(detail -> out.println(Escapes.line("    " + describe(detail))));
            change.warnings().forEach(warning -> out.println(Escapes.line("    ! " + warning)));
        }
        plan.manual.forEach(line -> out.println("! " + line));
        plan.kept.forEach(line -> out.println("= " + line));
    }

    private static String describe(Detail detail) {
        String name = detail.name();
        return name + ": " + (detail.from() == null ? "" : SettingValues.withUnit(name, detail.from()) + " -> ")
                + (detail.to() == null ? "(default)" : SettingValues.withUnit(name, detail.to()));
    }

    private static String status(Plan plan, int index) {
        if (index < plan.applied()) {
            return "done";
        }
        return index == plan.applied() && plan.failure() != null ? "failed" : "pending";
    }

    static String json(Plan plan) {
        List<Object> changes = new ArrayList<>();
        for (Change change : plan.changes) {
            changes.add(Json.object(
                    "action", change.step().action,
                    "kind", change.step().kind,
                    "name", change.name(),
                    "details",
                            change.details().stream()
                                    .map(detail -> Json.object(
                                            "name", detail.name(), "from", detail.from(), "to", detail.to()))
                                    .toList(),
                    "warnings", change.warnings(),
                    "status", status(plan, changes.size())));
        }
        return Json.of(Json.object(
                "differs",
                plan.differs(),
                "changes",
                changes,
                "manual",
                plan.manual,
                "kept",
                plan.kept,
                "problems",
                plan.problems,
                "failure",
                plan.failure()));
    }
}
