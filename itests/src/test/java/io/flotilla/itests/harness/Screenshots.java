package io.flotilla.itests.harness;

import java.awt.Color;
import java.awt.Graphics2D;
import java.awt.RenderingHints;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.imageio.ImageIO;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.chrome.ChromeDriver;

/** Saves pages light and dark, wide and at phone width, and notes what is wrong with them. */
public final class Screenshots {
    private static final List<Screen> SCREENS =
            List.of(new Screen("wide", 1280, 900, 3, 4, 2), new Screen("phone", 375, 1200, 6, 2, 1));
    private static final List<String> THEMES = List.of("light", "dark");
    private static final int GAP = 8;

    private static final String COLLECT_ERRORS = """
            window.testErrors = [];
            addEventListener("error", e => testErrors.push(e.message ?? "cannot load " + (e.target.src ?? e.target.href)), true);
            addEventListener("unhandledrejection", e => testErrors.push(String(e.reason)));
            addEventListener("securitypolicyviolation", e => testErrors.push("violates " + e.violatedDirective));
            """;

    /** Waits for the layout, and finds a visible page, table or bar that scrolls sideways. */
    private static final String FIND_PROBLEMS = """
            const done = arguments[0];
            requestAnimationFrame(() => requestAnimationFrame(() => done([...document.querySelectorAll("html, body *:not(input, textarea, select)")]
              .filter(e => e.checkVisibility())
              .filter(e => e.scrollWidth > e.clientWidth + 1 && (e.matches("html") || /auto|scroll/.test(getComputedStyle(e).overflowX)))
              .map(e => `${e.localName}.${e.className} is ${e.scrollWidth - e.clientWidth} px too wide`)
              .concat(testErrors.splice(0)))));
            """;

    private final ChromeDriver driver;
    private final Path dir;
    private final List<String> names = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    /** A size in pixels. A contact sheet has {@code columns} by {@code rows} pictures, each smaller by the factor {@code shrink}. */
    private record Screen(String name, int width, int height, int columns, int rows, int shrink) {}

    /** Empties the directory. */
    public Screenshots(Browser browser, Path dir) throws IOException {
        if (Files.exists(dir)) {
            TestDirectory.delete(dir);
        }
        this.driver = (ChromeDriver) browser.driver();
        this.dir = Files.createDirectories(dir);
        driver.executeCdpCommand("Page.addScriptToEvaluateOnNewDocument", Map.of("source", COLLECT_ERRORS));
    }

    /** Saves and checks the page that the browser shows. */
    public void take(String name) throws IOException {
        names.add(name);
        for (Screen screen : SCREENS) {
            driver.executeCdpCommand(
                    "Emulation.setDeviceMetricsOverride",
                    Map.of(
                            "width",
                            screen.width(),
                            "height",
                            screen.height(),
                            "deviceScaleFactor",
                            1,
                            "mobile",
                            false));
            for (String theme : THEMES) {
                driver.executeCdpCommand(
                        "Emulation.setEmulatedMedia",
                        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", theme))));
                Path file = file(name, screen, theme);
                for (Object problem : (List<?>) driver.executeAsyncScript(FIND_PROBLEMS)) {
                    problems.add(file.getFileName() + ": " + problem);
                }
                Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
            }
        }
        driver.executeCdpCommand("Emulation.clearDeviceMetricsOverride", Map.of());
    }

    /** Returns the horizontal overflows and script errors so far. */
    public List<String> problems() {
        return problems;
    }

    /** Writes the files {@code sheet-*.png}, each with several pages. */
    public void writeContactSheets() throws IOException {
        for (Screen screen : SCREENS) {
            int perSheet = screen.columns() * screen.rows();
            for (String theme : THEMES) {
                for (int from = 0; from < names.size(); from += perSheet) {
                    BufferedImage sheet =
                            sheet(names.subList(from, Math.min(from + perSheet, names.size())), screen, theme);
                    ImageIO.write(
                            sheet,
                            "png",
                            file("sheet-" + (from / perSheet + 1), screen, theme)
                                    .toFile());
                }
            }
        }
    }

    private BufferedImage sheet(List<String> pages, Screen screen, String theme) throws IOException {
        int width = screen.width() / screen.shrink();
        int height = screen.height() / screen.shrink();
        BufferedImage sheet = new BufferedImage(
                screen.columns() * (width + GAP), screen.rows() * (height + GAP), BufferedImage.TYPE_INT_RGB);
        Graphics2D canvas = sheet.createGraphics();
        canvas.setRenderingHint(RenderingHints.KEY_INTERPOLATION, RenderingHints.VALUE_INTERPOLATION_BILINEAR);
        canvas.setColor(Color.GRAY);
        canvas.fillRect(0, 0, sheet.getWidth(), sheet.getHeight());
        for (int i = 0; i < pages.size(); i++) {
            BufferedImage page = ImageIO.read(file(pages.get(i), screen, theme).toFile());
            int x = i % screen.columns() * (width + GAP);
            int y = i / screen.columns() * (height + GAP);
            canvas.drawImage(page, x, y, width, height, null);
        }
        canvas.dispose();
        return sheet;
    }

    private Path file(String name, Screen screen, String theme) {
        return dir.resolve(name + "-" + screen.name() + "-" + theme + ".png");
    }
}
