package io.pharos.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.Cookie;
import io.pharos.admin.PharosAdmin;
import io.pharos.admin.internal.rpc.AdminConfig;
import io.pharos.base.Clock;
import io.pharos.console.auth.SignIn;
import io.pharos.console.auth.UserRole;
import io.pharos.console.auth.UsersFile;
import io.pharos.console.http.PathPrefix;
import io.pharos.remoting.access.AddressList;
import io.pharos.suite.internal.Prerequisites;
import io.pharos.suite.internal.Tags;
import io.pharos.testcluster.TestCluster;
import io.pharos.testkit.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Chromium, behind the manual's nginx under a path prefix. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.BROWSER)
class SingleSignOnTest {
    private static final String NAME = "张三";
    private static final String PASSWORD = "a long password";
    private static final String PREFIX = "/mq/pharos";

    @TempDir
    private Path directory;

    @Test
    void personWithLargeCookiesUsesTheConsoleUnderAPrefix() throws Exception {
        Prerequisites.requirePrograms("single sign-on", "nginx");
        try (TestCluster cluster = TestCluster.local(directory.resolve("cluster"))
                        .master("a")
                        .start();
                PharosAdmin admin = PharosAdmin.connect(cluster.namesrvAddr());
                Console console = startConsole(cluster)) {
            admin.topics().create("orders", 1);
            String address = "127.0.0.1:" + TestPorts.reserve();
            Process nginx = startNginx(address, console.url().replace(PREFIX, ""));
            try {
                await().atMost(ConsoleFixture.TIMEOUT)
                        .ignoreExceptions()
                        .until(() -> new ApiClient("http://" + address)
                                        .send("GET", PREFIX + "/", "")
                                        .statusCode()
                                == 401);
                browse("http://" + address + PREFIX);
            } finally {
                nginx.destroyForcibly().waitFor();
            }

            ApiClient direct = new ApiClient(console);
            direct.expect(200, "POST", "/session", "{'name':'%s','password':'%s'}".formatted(NAME, PASSWORD));
            Assertions.assertThat(direct.get("/topics").toString()).contains("orders");
            // A proxy may remove the prefix.
            Assertions.assertThat(new ApiClient(console.url().replace(PREFIX, ""))
                            .send("GET", "/topics", "")
                            .body())
                    .contains("\"" + PREFIX + "/assets/");
        }
    }

    private static void browse(String url) {
        try (Chromium chromium = new Chromium()) {
            BrowserContext context = chromium.browser.newContext(
                    new Browser.NewContextOptions().setLocale("en-US").setHttpCredentials(NAME, "p"));
            context.addCookies(IntStream.range(0, 3)
                    .mapToObj(part -> new Cookie("_oauth2_proxy_" + part, "x".repeat(3_900)).setUrl(url + "/"))
                    .toList());
            Page page = context.newPage();
            page.setDefaultTimeout((double) ConsoleFixture.TIMEOUT.toMillis());
            List<String> problems = new ArrayList<>();
            page.onPageError(problems::add);
            page.onRequest(request -> {
                if (!request.url().startsWith(url + "/")) {
                    problems.add("request to " + request.url());
                }
            });

            page.navigate(url + "/");
            assertThat(page.getByText(NAME)).isVisible();
            page.locator("a[href='" + PREFIX + "/topics']").first().click();
            page.locator("a[href='" + PREFIX + "/topics/orders']").click();
            assertThat(page).hasURL(url + "/topics/orders");
            page.reload();
            assertThat(page.locator("h1")).containsText("orders");

            // oauth2-proxy responds like this once its session has ended.
            page.route(
                    url + "/topics/orders",
                    route -> route.fulfill(new Route.FulfillOptions()
                            .setContentType("text/html")
                            .setBody("Sign in again")));
            page.route(
                    url + "/api/**",
                    route -> route.fulfill(
                            new Route.FulfillOptions().setStatus(401).setBody("{}")));
            assertThat(page.getByText("Sign in again")).isVisible();
            Assertions.assertThat(problems).isEmpty();
        }
    }

    private Console startConsole(TestCluster cluster) throws IOException {
        Path users = directory.resolve("users");
        UsersFile.put(users, NAME, UserRole.VIEWER, PASSWORD);
        Console console = Console.bind(
                new ConsoleConfig(
                        new AdminConfig(cluster.nameServerAddresses(), ConsoleFixture.TIMEOUT, null, null),
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        users,
                        Set.of(),
                        ConsoleFixture.TIMEOUT,
                        null,
                        new SignIn(false, AddressList.parse("127.0.0.1"), SignIn.DEFAULT_HEADER),
                        PathPrefix.parse(PREFIX + "/")),
                Clock.system());
        console.start();
        return console;
    }

    private Process startNginx(String address, String upstream) throws IOException {
        Path people = Files.writeString(directory.resolve("people"), NAME + ":{PLAIN}p\n");
        String server = Files.readString(Path.of("../docs/start/console.md"))
                .split("```nginx|```(?=\\s+The proxy)", -1)[1]
                .replace("location /", "location " + PREFIX + "/")
                .replace("http://10.0.0.5:8080", upstream)
                .replace("/etc/nginx/people", people.toString());
        String temporary = Stream.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
                .map(kind -> kind + "_temp_path " + kind + ";")
                .collect(Collectors.joining());
        Path config = Files.writeString(
                directory.resolve("nginx.conf"),
                "daemon off; master_process off; user %s; pid nginx.pid; events {} http { access_log off; %s server { listen %s; %s } }"
                        .formatted(System.getProperty("user.name"), temporary, address, server));
        return new ProcessBuilder("nginx", "-e", "stderr", "-p", directory.toString(), "-c", config.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }
}
