package io.flotilla.itests.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.client.tls.CertificateAuthority.Identity;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.WebDriver;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.support.ui.ExpectedConditions;
import org.openqa.selenium.support.ui.FluentWait;
import org.openqa.selenium.support.ui.Select;
import org.openqa.selenium.support.ui.WebDriverWait;

/** Headless Chromium from the PATH. Both programs are named explicitly, so Selenium never downloads anything. */
public final class Browser implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(50);

    private final WebDriver driver;

    /** Starts the browser, or skips the test if there is none. */
    public Browser() {
        this(new ChromeOptions(), Map.of());
    }

    /** Starts a browser that presents a certificate to one origin without asking. It keeps its files under {@code home}. */
    public static Browser withCertificate(Identity identity, String origin, Path home) throws IOException {
        String database = "sql:" + Files.createDirectories(home.resolve(".pki/nssdb"));
        Path keys = Files.write(home.resolve("keys.p12"), identity.keyStore("PKCS12", "secret"));
        Command.of(program("certutil").toString(), "-N", "--empty-password", "-d", database)
                .run()
                .orFail();
        Command.of(program("pk12util").toString(), "-i", keys.toString(), "-W", "secret", "-d", database)
                .run()
                .orFail();
        ChromeOptions options = new ChromeOptions().addArguments("--user-data-dir=" + home.resolve("profile"));
        options.setExperimentalOption(
                "prefs",
                Map.of(
                        "profile.content_settings.exceptions.auto_select_certificate",
                        Map.of(origin + ",*", Map.of("setting", Map.of("filters", List.of(Map.of()))))));
        return new Browser(options, Map.of("HOME", home.toString()));
    }

    private Browser(ChromeOptions options, Map<String, String> environment) {
        options.setBinary(program("chromium"))
                .addArguments(
                        "--headless",
                        "--disable-gpu",
                        "--disable-quic",
                        "--no-first-run",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--disable-sync",
                        "--disable-dev-shm-usage",
                        "--window-size=1280,900");
        if (System.getProperty("user.name").equals("root")) {
            options.addArguments("--no-sandbox");
        }
        // The tests make their own certificate authority.
        options.setAcceptInsecureCerts(true);
        driver = new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(program("chromedriver"))
                        .withEnvironment(environment)
                        .build(),
                options);
    }

    private static File program(String name) {
        Optional<Path> found = Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(
                found.isPresent(),
                name + " is not on the PATH; install Debian's chromium, chromium-driver and libnss3-tools");
        return found.orElseThrow().toFile();
    }

    public WebDriver driver() {
        return driver;
    }

    public void open(String url) {
        driver.get(url);
    }

    /** Waits for the first element that matches a CSS selector. */
    public WebElement find(String selector) {
        return await(page -> page.findElement(By.cssSelector(selector)));
    }

    /** Replaces the text of a field. */
    public void type(String name, String text) {
        WebElement field = find("[name='" + name + "']");
        field.clear();
        field.sendKeys(text);
    }

    /** Picks an option of a select by its label. */
    public void choose(String name, String label) {
        new Select(find("select[name='" + name + "']")).selectByVisibleText(label);
    }

    /** Presses the button with this label, and waits for the page that follows. */
    public void submit(String label) {
        WebElement button = await(page -> page.findElement(By.xpath("//button[normalize-space()='" + label + "']")));
        button.click();
        waiting()
                .withMessage(() -> "a new page after '" + label + "' in: " + text())
                .until(ExpectedConditions.stalenessOf(button));
    }

    /** Clicks the link or button with this label. */
    public void click(String label) {
        await(page -> {
            page.findElement(By.xpath("//*[self::a or self::button][normalize-space()='" + label + "']"))
                    .click();
            return true;
        });
    }

    /** Waits until the page shows a text. */
    public void awaitText(String text) {
        waiting().withMessage(() -> "'" + text + "' in: " + text()).until(page -> text().contains(text));
    }

    /** Returns the visible text of the page. */
    public String text() {
        return driver.findElement(By.tagName("body")).getText();
    }

    private <T> T await(Function<WebDriver, T> condition) {
        return waiting().until(condition);
    }

    private FluentWait<WebDriver> waiting() {
        return new WebDriverWait(driver, PATIENCE, POLL).ignoring(WebDriverException.class);
    }

    @Override
    public void close() {
        driver.quit();
    }
}
