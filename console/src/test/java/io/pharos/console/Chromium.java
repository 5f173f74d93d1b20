package io.pharos.console;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The chromium of the PATH, or that of the variable CHROMIUM, under Playwright. */
final class Chromium implements AutoCloseable {
    private final Playwright playwright =
            Playwright.create(new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));

    final Browser browser = playwright
            .chromium()
            .launch(new BrowserType.LaunchOptions()
                    .setExecutablePath(program())
                    .setArgs(List.of("--disable-gpu", "--disable-quic")));

    Chromium() {
        PlaywrightAssertions.setDefaultAssertionTimeout((double) ConsoleFixture.TIMEOUT.toMillis());
    }

    private static Path program() {
        String configured = System.getenv("CHROMIUM");
        if (configured != null) {
            return Path.of(configured);
        }
        return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .map(directory -> Path.of(directory, "chromium"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new AssertionError("install chromium, or set CHROMIUM to its path"));
    }

    @Override
    public void close() {
        playwright.close();
    }
}
