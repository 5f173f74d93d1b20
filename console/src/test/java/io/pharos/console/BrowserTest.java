package io.pharos.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import io.pharos.admin.internal.cluster.BrokerClient;
import io.pharos.admin.internal.cluster.Permissions;
import io.pharos.admin.internal.cluster.Roster;
import io.pharos.admin.internal.cluster.Scope;
import io.pharos.admin.internal.message.MessageFinder;
import io.pharos.client.PharosClient;
import io.pharos.client.message.Message;
import io.pharos.client.producer.Producer;
import io.pharos.console.auth.UserRole;
import io.pharos.console.auth.UsersFile;
import io.pharos.console.demo.DemoShop;
import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.broker.PopMessage;
import io.pharos.protocol.internal.access.AddUser;
import io.pharos.protocol.internal.access.UserDetails;
import io.pharos.protocol.internal.access.UserInfo;
import io.pharos.protocol.internal.keys.PopMode;
import io.pharos.protocol.message.MessageId;
import io.pharos.protocol.message.MessageProperties;
import io.pharos.protocol.message.MessageRecord;
import io.pharos.protocol.message.Records;
import io.pharos.protocol.route.TopicConfig;
import io.pharos.suite.internal.Tags;
import io.pharos.testkit.TestPorts;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Operates real servers through Chromium. Any script error, policy violation or request to another host fails a test. */
@Tag(Tags.INTEGRATION)
@Tag(Tags.BROWSER)
class BrowserTest {
    private static final String MARKUP = "<img id=injected src=x onerror=alert(1)><b>bold</b>";

    private static Playwright playwright;
    private static Browser browser;

    private final List<String> problems = new ArrayList<>();
    private ConsoleFixture cluster;
    private BrokerClient broker;
    private Console console;
    private String url;
    private Page page;

    @BeforeAll
    static void launch() {
        playwright = Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        browser = playwright
                .chromium()
                .launch(new BrowserType.LaunchOptions()
                        .setExecutablePath(chromium())
                        .setArgs(List.of("--disable-gpu", "--disable-quic")));
        PlaywrightAssertions.setDefaultAssertionTimeout((double) ConsoleFixture.TIMEOUT.toMillis());
    }

    private static Path chromium() {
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

    @AfterAll
    static void quit() {
        playwright.close();
    }

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = new ConsoleFixture(directory);
        broker = cluster.startBroker("broker-a", Map.of("clockJumpHoldSeconds", "0"));
        console = cluster.startConsole();
        url = console.url();
        page = browser.newPage(new Browser.NewPageOptions().setLocale("en-US"));
        page.setDefaultTimeout((double) ConsoleFixture.TIMEOUT.toMillis());
        page.onPageError(problems::add);
        page.onConsoleMessage(message -> {
            boolean refusedInput =
                    message.location().contains("/api/") && message.text().contains("status of 4");
            if (message.type().equals("error") && !refusedInput) {
                problems.add(message.location() + ": " + message.text());
            }
        });
        page.onRequest(request -> {
            if (!request.url().startsWith(url) && !request.url().startsWith("data:")) {
                problems.add("request to " + request.url());
            }
        });
    }

    @AfterEach
    void stop() {
        page.close();
        cluster.close();
        Assertions.assertThat(problems).isEmpty();
    }

    @Test
    void createsATopicSendsAMessageAndFindsIt() {
        open("/topics");
        assertThat(page.getByText("No topics yet")).isVisible();
        button("Create topic").click();
        field("Name").fill("not valid");
        button("Create").click();
        assertThat(field("Name")).hasAttribute("aria-invalid", "true");
        assertThat(page.locator(".field-error")).containsText("not valid");
        field("Name").fill("orders%1");
        field("Queues per broker").fill("2");
        page.keyboard().press("Enter");
        assertThat(page).hasURL(url + "/topics/orders%251");
        cluster.awaitRoute("orders%1", 1);

        button("Edit").click();
        field("Read queues").fill("4");
        button("Save").click();
        assertThat(figure("Queues")).hasText("4");
        link("Route").click();
        assertThat(page.getByText("Clients get a route")).isVisible();

        page.locator(".tabs").getByText("Messages").click();
        assertThat(page.getByText("Waiting for messages")).isVisible();
        button("Send message").click();
        field("Body").fill("{\"id\":9007199254740993}");
        field("Keys").fill("order-7");
        button("Send").click();
        assertThat(page.locator("tr.expandable")).containsText("order-7");

        link("By key").click();
        field("Key").fill("order-7");
        button("Find").click();
        page.reload();
        assertThat(page.locator("pre")).hasText("{ \"id\": 9007199254740993 }");
        button("Hex").click();
        assertThat(page.locator("pre")).containsText("000000 7b 22 69 64");
        assertThat(page.locator(".timeline .badge")).hasText(new String[] {"sent", "stored", "pending"});
        page.locator(".facts a").click();
        assertThat(field("Message ID or offset ID")).isVisible();
        assertThat(page.locator("tr.expandable")).containsText("order-7");
        link("By time").click();
        button("Find").click();
        assertThat(page.locator("tr.expandable")).containsText("order-7");
    }

    @Test
    void sendsWithAnOrderingKeyPropertiesAndATimer() {
        cluster.createTopic("orders", 1);
        open("/topics/orders");
        button("Send message").click();
        field("Body").fill("close");
        field("Ordering key").fill("order-7");
        field("Properties").fill("city=Leeds, West Yorkshire\nurl=a?b=c");
        field("Timer name").fill("close-7");
        field("Delay").fill("soon");
        button("Send").click();
        assertThat(field("Delay")).hasAttribute("aria-invalid", "true");
        field("Delay").fill("1h");
        button("Send").click();

        link("View message").click();

        for (String text : List.of("waiting", "order-7", "Leeds, West Yorkshire", "a?b=c", "close-7")) {
            assertThat(page.locator("main"))
                    .containsText(Pattern.compile(text.replace("?", "\\?"), Pattern.CASE_INSENSITIVE));
        }
    }

    @Test
    void listsAProducerWhileItIsConnected() {
        cluster.createTopic("orders", 1);
        try (PharosClient client = PharosClient.builder(
                        broker.client().nameServers().get(0))
                .name("checkout")
                .connect()) {
            client.producer().group("shop").start().send(Message.of("orders", "x"));
            open("/");
            link("Clients").click();

            assertThat(page.locator("tbody tr")).containsText(Pattern.compile("checkout.*127.0.0.1.*shop.*JAVA"));
            page.getByPlaceholder("Search clients").fill("billing");
            assertThat(page.getByText("Nothing matches")).isVisible();
        }
        open("/clients");
        assertThat(page.getByText("No client is connected")).isVisible();
    }

    @Test
    void buttonsOfARowStayOnTheScreenOfAPhone() {
        cluster.createTopic("orders-of-a-shop-with-a-long-name", 1);
        MessageId first = ConsoleFixture.send(broker, "orders-of-a-shop-with-a-long-name", "poison");
        ConsoleFixture.commit(broker, "billing", "orders-of-a-shop-with-a-long-name", 0);
        ConsoleFixture.makeDeadLetter(broker, "billing", first);
        page.setViewportSize(390, 2_000);

        open("/groups/billing");
        assertThat(button("Skip")).isInViewport(new LocatorAssertions.IsInViewportOptions().setRatio(1));
        link("Dead letters").click();
        assertThat(button("Resend")).isInViewport(new LocatorAssertions.IsInViewportOptions().setRatio(1));
    }

    @Test
    void showsTheWarningOfAChangeUntilItIsClosed() {
        open("/topics");
        button("Create topic").click();
        field("Name").fill("orders");
        field("Set attributes").fill("message.type=FIFO");
        button("Create").click();
        assertThat(page).hasURL(url + "/topics/orders");
        assertThat(page.getByText("raises the feature level")).isVisible();

        button("Close").click();
        assertThat(page.getByText("raises the feature level")).isHidden();
    }

    @Test
    void createsAnOrderedGroupAndEditsIt() {
        open("/groups");
        button("Create group").click();
        field("Name").fill("billing");
        field("Retry limit").fill("3");
        field("Ordered group").check();
        button("Create").click();
        assertThat(page.locator(".badge").getByText("Ordered group")).isVisible();
        Assertions.assertThat(broker.groups().get("billing").consumeMessageOrderly())
                .isTrue();

        button("Edit").click();
        field("Ordered group").uncheck();
        button("Save").click();
        assertThat(page.locator(".badge").getByText("Ordered group")).isHidden();
        Assertions.assertThat(broker.groups().get("billing").consumeMessageOrderly())
                .isFalse();
        Assertions.assertThat(broker.groups().get("billing").retryMaxTimes()).isEqualTo(3);
    }

    @Test
    void setsAKeyLimitAndSkipsTheMessageThatBlocksAKey() {
        cluster.createTopic("orders", 1);
        for (String key : List.of("first", "<b>second", "<b>second")) {
            ConsoleFixture.send(
                    broker, "orders", 0, new byte[] {'x'}, MessageProperties.format(Map.of(PopMode.ORDERING_KEY, key)));
        }
        open("/groups");
        button("Create group").click();
        field("Name").fill("billing");
        field("Order per key").check();
        button("Create").click();
        assertThat(page.locator(".badge").getByText("key.max.inflight=1")).isVisible();
        PopMessage pop = new PopMessage("billing", "orders", -1, 32, 600_000, 0, 0, true, null, null, false, null);
        broker.call(pop);

        page.reload();
        page.locator("tr:has-text('<b>second') button").click();
        page.locator("dialog button[type=submit]").click();
        assertThat(page.getByText("Skipped the message")).isVisible();
        Assertions.assertThat(Records.of(broker.call(pop).body()))
                .extracting(MessageRecord::queueOffset)
                .containsExactly(2L);

        button("Edit").click();
        field("Order per key").uncheck();
        button("Save").click();
        assertThat(page.locator(".badge").getByText("key.max.inflight=1")).isHidden();
    }

    @Test
    void showsLagResetsAfterAPreviewAndResendsDeadLetters() {
        cluster.createTopic("orders", 1);
        MessageId first = ConsoleFixture.send(broker, "orders", "poison");
        ConsoleFixture.send(broker, "orders", "two");
        ConsoleFixture.send(broker, "orders", "three");
        ConsoleFixture.commit(broker, "billing", "orders", 1);
        ConsoleFixture.makeDeadLetter(broker, "billing", first);

        open("/");
        assertThat(figure("Consumer lag")).hasText("2messages");
        assertThat(page.locator(".chart canvas")).hasCount(2);
        link("Consumer groups").click();
        link("billing").click();
        assertThat(page.locator("tbody")).containsText("No consumer online");
        button("Reset offsets").click();
        assertThat(page.getByText("Messages redelivered: 1. Messages skipped: 0."))
                .isVisible();
        field("Resume at").selectOption("latest");
        assertThat(page.getByText("Messages redelivered: 0. Messages skipped: 2."))
                .isVisible();
        Assertions.assertThat(broker.offsets().get("billing", "orders", 0)).isEqualTo(1);
        button("Apply reset").click();
        assertThat(figure("Lag")).hasText("0messages");
        Assertions.assertThat(broker.offsets().get("billing", "orders", 0)).isEqualTo(3);

        link("Dead letters").click();
        assertThat(page.locator("tr.expandable")).containsText("poison");
        Assertions.assertThat(page.waitForDownload(button("Export")::click).path())
                .content()
                .contains("poison");
        button("Resend all").click();
        assertThat(page.locator("dialog")).containsText("receives again: 1.");
        button("Cancel").click();
        page.locator("form.inline-form [name=topic]").fill("orders");
        button("Find").click();
        button("Drop selected").click();
        assertThat(page.locator("dialog")).containsText("poison");
        button("Cancel").click();
        button("Resend selected").click();
        page.locator("dialog [name=rate]").fill("100");
        page.locator("dialog [type=submit]").click();
        assertThat(page.getByText("No dead letter matches")).isVisible();

        for (String change : List.of("Pause", "Resume")) {
            button(change).click();
            page.locator("dialog [type=submit]").click();
        }
        assertThat(button("Pause")).isVisible();
    }

    @Test
    void sortsGroupsAndPagesThroughFilteredMessages() {
        cluster.createTopic("orders", 1);
        for (int i = 0; i < 120; i++) {
            ConsoleFixture.send(broker, "orders", (i % 2 == 0 ? "paid-" : "open-") + i);
        }
        ConsoleFixture.commit(broker, "audit", "orders", 120);
        ConsoleFixture.commit(broker, "billing", "orders", 100);
        ConsoleFixture.commit(broker, "shipping", "orders", 0);
        open("/groups");
        assertThat(page.locator("a.name")).hasCount(3);
        page.keyboard().press("/");
        assertThat(field("Search groups")).isFocused();
        button("Name").click();
        assertThat(page.locator("a.name")).hasText(new String[] {"shipping", "billing", "audit"});
        button("Lag").click();
        button("Lag").click();
        assertThat(page.locator("[aria-sort=ascending]")).hasText("Lag");
        assertThat(page.locator("a.name")).hasText(new String[] {"audit", "billing", "shipping"});
        button("Lag").click();
        assertThat(page.locator("a.name")).hasText(new String[] {"shipping", "billing", "audit"});
        field("Minimum lag").fill("21");
        page.keyboard().press("Tab");
        assertThat(page.locator("a.name")).hasText(new String[] {"shipping"});

        open("/messages?topic=orders&by=time");
        field("Body contains").fill("paid");
        button("Find").click();
        Locator rows = page.locator("tr.expandable");
        assertThat(rows).hasCount(50);
        button("Newer").click();
        assertThat(rows).hasCount(10);
        assertThat(rows.first()).containsText("paid-100");
        button("Older").click();
        assertThat(rows.first()).containsText("paid-0");
        assertThat(rows.last()).containsText("paid-98");
    }

    /** Each answer takes at most three clicks from the overview. */
    @Test
    void findsTheProblemsOfTheDemo() {
        cluster.openShop();
        ApiClient api = new ApiClient(console);
        await().atMost(ConsoleFixture.TIMEOUT)
                .until(() -> api.get("/groups/shipping")
                                .at("/group/deadLetters/growing")
                                .asBoolean()
                        && api.get("/groups/shipping")
                                        .at("/group/blockedKeys/0/waiting")
                                        .asLong()
                                > 0);
        String blocker = new MessageFinder(cluster.admin)
                .byKey(DemoShop.ORDERS, DemoShop.LATE_ORDER, MessageFinder.TimeRange.of(null, null), 3)
                .value()
                .get(1)
                .id();

        open("/");
        link("Messages").click();
        page.locator("main .empty").getByText(DemoShop.ORDERS).click();
        link("By key").click();
        assertThat(field("Key")).isFocused();
        page.keyboard().type(DemoShop.LATE_ORDER + "\n");
        assertThat(page.locator(".waits")).containsText("it waits for message " + blocker + " of its key");
        assertThat(page.locator(".waits a.name")).hasText(DemoShop.SHIPPING);

        open("/");
        page.locator("table").getByText(DemoShop.SHIPPING).click();
        // The exception is one click from the overview.
        Locator failing = page.locator("tr:has(td.cause):has-text('" + DemoShop.LATE_ORDER + "')");
        assertThat(failing).containsText("IllegalStateException: no carrier delivers to the postcode");
        assertThat(page.locator(".retry-policy")).containsText("Backoff: 10s");
        page.locator("tr:has(td.key):has-text('" + DemoShop.LATE_ORDER + "')")
                .getByText(blocker)
                .click();
        assertThat(page.locator("pre")).containsText("paid");
        assertThat(page.locator(".timeline")).containsText(DemoShop.SHIPPING);
        assertThat(page.locator(".timeline")).containsText("no carrier delivers to the postcode");

        open("/");
        link("Consumer groups").click();
        assertThat(page.locator("tr:has-text('shipping') .badge")).hasText("New dead letters");
        page.setViewportSize(390, 800);
        assertThat(button("Lag")).isInViewport(new LocatorAssertions.IsInViewportOptions().setRatio(1));
        page.setViewportSize(1280, 720);
        link(DemoShop.SHIPPING).click();
        assertThat(page.locator(".banner.bad strong")).containsText("The last dead letter was made");
        String since = page.locator(".banner.bad").innerText().replaceFirst("(?s).*The oldest is from (.{19}).*", "$1");
        link("Show their causes").click();
        assertThat(page.locator("tr.expandable").first()).containsText(since);
        assertThat(page.locator("td.cause").first()).containsText("the parcel weighs 42 kg");
        assertThat(page.locator("h2 .badge")).hasText(Pattern.compile("^[1-9]\\d*$"));

        console.sample();
        link("Charts").click();
        button("6 h").click();
        assertThat(page.locator(".chart canvas")).hasCount(4);
        page.locator(".u-over").first().hover();
        assertThat(page.locator(".u-value").nth(1)).hasText(Pattern.compile("\\d"));
    }

    @Test
    void findsAnOrderingKeyAndLinksWhatAMessageWaitsFor() {
        cluster.createTopic("orders", 1);
        broker.putGroup(GroupConfig.of("billing").withAttributes(Map.of(PopMode.MAX_INFLIGHT, "1")));
        for (String id : List.of("FIRST", "SECOND")) {
            String properties =
                    MessageProperties.format(Map.of(PopMode.ORDERING_KEY, "order-7", MessageProperties.UNIQUE_KEY, id));
            ConsoleFixture.send(broker, "orders", 0, ("body " + id).getBytes(UTF_8), properties);
        }
        broker.call(new PopMessage("billing", "orders", -1, 32, 600_000, 0, 0, true, null, null, false, null));

        open("/messages?topic=orders&by=key&key=order-7");
        assertThat(page.locator("tr.expandable .clip")).hasText(new String[] {"order-7", "order-7"});
        page.locator("tr.expandable").last().click();
        page.locator(".timeline a.mono").click();
        assertThat(page.locator("pre")).hasText("body FIRST");

        open("/groups/billing");
        assertThat(link("FIRST")).isVisible();
    }

    @Test
    void showsFindingsAndTimelinesInChinese() {
        cluster.createTopic("orders", 1);
        broker.putGroup(GroupConfig.of("billing").withAttributes(Map.of(PopMode.MAX_INFLIGHT, "1")));
        broker.putGroup(GroupConfig.of("reports"));
        for (String id : List.of("FIRST", "SECOND")) {
            String properties =
                    MessageProperties.format(Map.of(PopMode.ORDERING_KEY, MARKUP, MessageProperties.UNIQUE_KEY, id));
            ConsoleFixture.send(broker, "orders", 0, new byte[1], properties);
        }
        broker.call(new PopMessage("billing", "orders", -1, 32, 600_000, 0, 0, true, null, null, false, null));
        open("/groups/reports");
        button("Pause").click();
        page.locator("dialog [type=submit]").click();
        assertThat(button("Resume")).isVisible();

        open("/");
        assertThat(page.locator(".findings")).containsText("Remedy: run 'pharos group resume reports'");
        button("简体中文").click();
        assertThat(page.locator(".findings")).containsText("消费者组已暂停，消息仍会按保留时间过期");
        assertThat(page.locator(".findings")).containsText("处理建议：运行 'pharos group resume reports'");

        open("/messages?topic=orders&by=id&id=SECOND");
        assertThat(page.locator(".timeline")).containsText("队列 0，位点 1");
        assertThat(page.locator(".timeline")).containsText("）的消息 FIRST，该消息的第 1 次投递在");
        assertThat(page.locator(".timeline")).containsText("正在等待同一 Key（<img id=injected");
        assertThat(page.locator("#injected")).hasCount(0);
        page.setViewportSize(390, 800);
        Assertions.assertThat(page.locator(".timeline td.prose")
                        .last()
                        .evaluate("cell => cell.getBoundingClientRect().right <= innerWidth"))
                .as("the details fit a phone")
                .isEqualTo(true);
    }

    @Test
    void translatesComposedSentencesAndCopiesTheRest() {
        open("/");
        button("简体中文").click();

        Assertions.assertThat(localized("broker-a: queue[0] of topic[rights] was blocked by the message at offset[7],"
                        + " which is not finished after 3 retries; attempt 4 failed with [no; the group is paused; $& {0}];"
                        + " the next is due at 2027-01-01T00:00:00Z"))
                .isEqualTo("broker-a：主题 [rights] 的队列 [0] 被位点 [7] 的消息阻塞，该消息重试 3 次后仍未处理完；"
                        + "第 4 次尝试失败，原因为 [no; the group is paused; $& {0}]；下次尝试时间为 2027-01-01T00:00:00Z");
        Assertions.assertThat(
                        localized("the group differs between broker groups: retries is 3 on a, b and not set on c"))
                .isEqualTo("该消费者组在各副本组之间不一致：retries：在 a, b 上为 3，在 c 上未设置");
        Assertions.assertThat(localized("it does not match the filter a > 1 and b is null; the group is paused"))
                .isEqualTo("它不符合过滤条件 a > 1 and b is null；消费者组已暂停");
        Assertions.assertThat(localized("the group is at offset 3 of orders, and has no registered consumer"))
                .isEqualTo("消费者组位于 orders 的位点 3，并且没有已注册的消费者");
        Assertions.assertThat(localized("tiered storage fails: the bucket is gone, and it stays so"))
                .isEqualTo("分级存储出现故障：the bucket is gone, and it stays so");
        for (String unknown : List.of("", "the group has news; this is one, and so on", "a b, ".repeat(5_000))) {
            Assertions.assertThat(localized(unknown)).isEqualTo(unknown);
        }
    }

    @Test
    void noTemplateHidesAnother() {
        open("/");
        button("简体中文").click();

        Object wrong = page.evaluate("""
                async () => {
                    const scripts = document.querySelector("script[src]").src;
                    const { localized } = await import(new URL("phrases.js", scripts));
                    const { chinesePhrases } = await import(new URL("chinese-phrases.js", scripts));
                    return Object.entries(chinesePhrases).flatMap(([english, chinese]) => {
                        const values = [];
                        const sentence = english.replace(/[{](name|text|phrase)[}]/g, (_, slot) => {
                            values.push(slot === "phrase" ? "未运行" : `v${values.length}`);
                            return slot === "phrase" ? "not running" : values.at(-1);
                        });
                        const expected = chinese.replace(/[{]([0-9])[}]/g, (_, index) => values[index]);
                        return localized(sentence) === expected ? [] : [`${sentence}: ${localized(sentence)}`];
                    });
                }""");

        Assertions.assertThat((List<?>) wrong).isEmpty();
    }

    private Object localized(String sentence) {
        return page.evaluate("""
                async (sentence) => {
                    const module = new URL("phrases.js", document.querySelector("script[src]").src);
                    return (await import(module)).localized(sentence);
                }""", sentence);
    }

    @Test
    void showsAChangeThatWaitsForADecision() throws Exception {
        BrokerClient other = cluster.startBroker("broker-b", Map.of());
        cluster.createTopic("orders", 1);
        other.putTopic(new TopicConfig("orders", 4, 4, 6, 0, false, "SINGLE_TAG", Map.of()));
        ConsoleFixture.send(other, "orders", 3, new byte[1], "");
        cluster.stopBroker("broker-b");
        await().atMost(ConsoleFixture.TIMEOUT)
                .until(() -> !Roster.read(cluster.admin).missing(Scope.ALL).isEmpty());
        new ApiClient(console).expect(200, "PATCH", "/topics/orders", "{'readQueues':2,'writeQueues':2}");
        cluster.startBroker("broker-b", Map.of());

        open("/");

        assertThat(page.locator(".findings")).containsText("pharos broker resolve broker-b --topic orders --keep");
    }

    @Test
    void closesAndOpensALane() {
        broker.putGroup(GroupConfig.of("stable"));
        broker.putGroup(GroupConfig.of("canary").withAttributes(Map.of("lane.of", "stable", "lane.match", "env=gray")));

        open("/groups/stable");
        assertThat(page.getByText("env=gray")).isVisible();
        for (String change : List.of("Close lane", "Open lane")) {
            button(change).click();
            page.locator("dialog [type=submit]").click();
        }
        assertThat(button("Close lane")).isVisible();
    }

    @Test
    void repairsABacklogAfterPreviews() {
        cluster.createTopic("orders", 1);
        List.of("one", "poison", "three").forEach(body -> ConsoleFixture.send(broker, "orders", body));
        ConsoleFixture.commit(broker, "billing", "orders", 3);
        Locator dialog = page.locator("dialog");
        Locator submit = dialog.locator("button[type=submit]");

        open("/groups/billing");
        button("Move").click();
        field("New offset").fill("9");
        assertThat(dialog).containsText("choose one from 0 to 3");
        field("New offset").fill("1");
        assertThat(dialog).containsText("Messages redelivered: 2.");
        submit.click();
        assertThat(figure("Lag")).hasText("2messages");

        button("Skip").click();
        assertThat(dialog).containsText("This message becomes a dead letter.");
        assertThat(dialog).containsText("poison");
        submit.click();
        assertThat(figure("Lag")).hasText("1messages");

        link("Dead letters").click();
        assertThat(page.locator("tr.expandable")).containsText("poison");
        button("Drop").click();
        submit.click();
        assertThat(page.getByText("No pending dead letters")).isVisible();

        button("Forget topic").click();
        assertThat(dialog).containsText("Unconsumed messages: 1.");
        submit.click();
        assertThat(figure("Lag")).hasText("0messages");

        open("/topics/orders");
        button("Purge").click();
        assertThat(dialog).containsText("Messages removed for all groups: 3.");
        ConsoleFixture.send(broker, "orders", "after the preview");
        submit.click();
        assertThat(field("Name")).hasAttribute("aria-invalid", "true");
        field("Name").fill("orders");
        submit.click();
        assertThat(figure("Retained messages")).hasText("1");
    }

    @Test
    void drainsABrokerAndUndoesIt() throws Exception {
        cluster.startBroker("broker-b", Map.of());
        cluster.createTopic("orders", 1);
        ConsoleFixture.send(broker, "orders", "one");
        ConsoleFixture.commit(broker, "billing", "orders", 0);

        open("/brokers/broker-a/drain");
        button("Start drain").click();
        button("Stop writes and drain").click();
        assertThat(page.getByText("Do not stop broker-a yet")).isVisible();
        assertThat(page.locator("section tbody")).containsText("billing");
        assertThat(page.locator(".page-header")).containsText("Writes stopped");
        broker.commit("billing", "orders", 0, 1);
        assertThat(page.getByText("broker-a is safe to stop")).isVisible();

        button("Undo drain").click();
        button("Resume writes").click();
        assertThat(button("Start drain")).isVisible();
        Assertions.assertThat(Permissions.canWrite(broker.permission())).isTrue();
    }

    @Test
    void lowersARetentionAndShowsTheStorageAndTheComingLoss() {
        cluster.createTopic("orders", 1);
        ConsoleFixture.send(broker, "orders", "an order");
        open("/topics/orders");
        button("Edit").click();
        field("Retention").fill("6 hours");
        button("Save").click();
        assertThat(page.locator(".field-error")).containsText("such as 12h");
        field("Retention").fill("6h");
        button("Save").click();
        assertThat(page.locator("dialog")).containsText("the retention changes from 3d to 6h");
        field("Expire older messages for good").check();
        button("Save").click();
        assertThat(page.locator("dialog")).hasCount(0);

        link("Storage").click();

        assertThat(page.locator("tbody tr")).containsText(Pattern.compile("orders\\s*6 h\\s*Ordinary\\s*1"));

        ConsoleFixture.commit(broker, "billing", "orders", 0);
        cluster.brokerClock.setWallAhead(Duration.ofHours(5));
        link("Overview").click();
        assertThat(page.locator(".finding.bad")).containsText("pharos topic update orders --retention 12h");
        assertThat(page.locator("td .badge")).hasText("Loss ahead");
        page.locator(".finding a").click();
        assertThat(page.locator(".banner.bad")).containsText("orders: the oldest of 1 expires in");
    }

    @Test
    void userPageSaysThatRightsAreNotEnforced() {
        broker.call(new AddUser(new UserDetails(new UserInfo("shop", "shop-secret", false, true), List.of())));
        open("/users/shop");
        assertThat(page.getByText("Rights are not enforced on broker-a")).isVisible();
        assertThat(page.getByText("every action is denied")).isHidden();
    }

    @Test
    void markupStaysText() {
        cluster.createTopic("orders", 1);
        ConsoleFixture.send(broker, "orders", 0, MARKUP.getBytes(UTF_8), "KEYS\u0001" + MARKUP + "\u0002");
        cluster.join(broker, "billing", MARKUP, "orders");

        open("/messages?topic=orders");
        page.locator("tr.expandable").click();
        assertThat(page.locator("pre")).hasText(MARKUP);
        assertThat(page.locator(".clip")).hasText(MARKUP);
        assertThat(page.locator("main img, main b")).hasCount(0);

        open("/groups/billing/members");
        assertThat(page.locator("td").first()).hasText(MARKUP);
        assertThat(page.locator("main img, main b")).hasCount(0);
    }

    @Test
    void unreachableBrokerIsMarkedAndLagIsUnknown() {
        cluster.createTopic("orders", 1);
        ConsoleFixture.commit(broker, "billing", "orders", 0);
        cluster.register("broker-z", 0, "127.0.0.1:" + TestPorts.reserve());

        open("/");
        assertThat(page.locator(".broker-group.down")).containsText("broker-z");
        assertThat(page.locator(".findings")).containsText("broker-z");
        assertThat(page.locator(".banner")).containsText("Sends to broker-z and reads from it fail");
        link("Consumer groups").click();
        assertThat(page.getByText("Incomplete: no data from broker-z")).isVisible();
        assertThat(page.locator("td.number").last()).hasText("unknown");
    }

    @Test
    void editOfAllBrokersReportsAnUnreachableOne() {
        cluster.createTopic("orders", 1);
        cluster.register("broker-z", 0, "127.0.0.1:" + TestPorts.reserve());

        open("/topics/orders");
        button("Edit").click();
        field("Read queues").fill("2");
        button("Save").click();

        assertThat(page.locator("dialog .banner.bad")).containsText("broker-a: updated");
        assertThat(page.locator("dialog .banner.bad")).containsText("broker-z");
    }

    @Test
    void viewerLogsInAndUsesKeyboardLanguageAndTheme(@TempDir Path directory) throws Exception {
        Path users = directory.resolve("users");
        UsersFile.put(users, "vera", UserRole.VIEWER, "veras password");
        url = cluster.startConsole(users, Set.of(), ConsoleFixture.TIMEOUT).url();

        open("/");
        field("User name").fill("vera");
        field("Password").fill("veras password");
        page.keyboard().press("Enter");
        assertThat(page.locator(".chart canvas")).hasCount(2);
        page.keyboard().type("gt");
        assertThat(button("Create topic")).isDisabled();
        page.keyboard().type("/abc");
        assertThat(page).hasURL(url + "/topics?q=abc");

        button("Dark theme").click();
        button("简体中文").click();
        page.reload();
        assertThat(page.locator("h1")).hasText("主题");
        assertThat(page.locator("html")).hasCSS("color-scheme", "dark");
        button("退出登录").click();
        assertThat(field("密码")).isVisible();
    }

    @Test
    void sendsToALiteTopicAndListsIt() {
        broker.putTopic(new TopicConfig("chats", 1, 1, 6, 0, false, "SINGLE_TAG", Map.of("message.type", "LITE")));
        Locator dialog = page.locator("dialog");

        open("/topics/chats");
        button("Send message").click();
        dialog.getByLabel("Body").fill("hello");
        dialog.getByLabel("Lite topic").fill("alice");
        dialog.locator("button[type=submit]").click();
        assertThat(dialog).hasCount(0);
        page.locator("a", new Page.LocatorOptions().setHasText("Lite topics")).click();

        assertThat(page.locator("tbody")).containsText("alice");
    }

    @Test
    void listsFindsAndCancelsTimers() {
        broker.putTopic(new TopicConfig("deadlines", 1, 1, 6, 0, false, "SINGLE_TAG", Map.of()));
        try (PharosClient client = PharosClient.connect(String.join(";", cluster.admin.nameServers()));
                Producer producer = client.producer().start()) {
            for (int i = 1; i <= 52; i++) {
                producer.send(Message.of("deadlines", "close")
                        .withTimerName("<b>order-" + i)
                        .withDelay(Duration.ofHours(1).plusSeconds(i)));
            }
        }
        Locator rows = page.locator("tbody tr");

        open("/topics/deadlines/timers");
        assertThat(rows).hasCount(50);
        button("Next").click();
        assertThat(rows).hasCount(2);
        page.getByLabel("Whole name of a timer").fill("<b>order-7");
        assertThat(rows).hasCount(1);
        assertThat(rows).containsText("<b>order-7");
        button("Cancel timer").click();
        page.locator("dialog button[type=submit]").click();

        assertThat(page.getByText("Cancelled <b>order-7")).isVisible();
        assertThat(page.getByText("No pending timed messages")).isVisible();
    }

    @Test
    void managesAUserItsRightsAndItsQuota(@TempDir Path directory) throws Exception {
        cluster.close();
        cluster = new ConsoleFixture(directory);
        cluster.startSecuredBroker("secured");
        url = cluster.startConsoleAs("root").url();
        Locator dialog = page.locator("dialog");
        Locator submit = dialog.locator("button[type=submit]");

        open("/users");
        button("Create user").click();
        field("Name").fill("shop");
        assertThat(field("Secret")).hasValue(Pattern.compile("[0-9a-f]{32}"));
        submit.click();
        assertThat(page.getByText("Without an entry, every action is denied.")).isVisible();
        button("Add entry").click();
        dialog.getByLabel("Resource").fill("Topic:shop-*");
        field("Actions").fill("Pub, Sub");
        submit.click();
        assertThat(dialog).hasCount(0);
        assertThat(page.locator("tbody")).containsText("Pub, Sub");
        button("Add entry").click();
        dialog.getByLabel("Resource").fill("Topic:shop-*");
        field("Actions").fill("Pub, Sub");
        field("Source addresses").fill("10.0.0.0/8");
        submit.click();
        assertThat(dialog).containsText("this would replace");
        page.keyboard().press("Escape");
        assertThat(dialog).hasCount(0);
        field("Resource").fill("Topic:shop-orders");
        button("Check").click();
        assertThat(page.locator(".banner.ok")).containsText("Topic:shop-*");
        button("Revoke").click();
        submit.click();
        assertThat(page.getByText("No entries")).isVisible();
        button("Check").click();
        assertThat(page.getByText("Denied on secured")).isVisible();

        button("Rotate secret").click();
        field("Secret").fill("shop-secret");
        submit.click();
        assertThat(page.getByText("The previous secret is valid until")).isVisible();
        new ApiClient(cluster.startConsoleAs("shop")).send("GET", "/api/brokers/secured/config", "");
        button("Disable").click();
        submit.click();
        assertThat(page.locator(".badge.bad")).hasText("Disabled");
        button("Delete").click();
        field("Name").fill("shop");
        submit.click();
        assertThat(page.locator("tbody a.name")).hasText("root");
        link("Denied requests").click();
        assertThat(page.locator("tbody")).containsText("shop");

        link("Quotas").click();
        button("Set quota").click();
        field("Name").fill("*");
        field("In, bytes/s").fill("lots");
        submit.click();
        assertThat(field("In, bytes/s")).hasAttribute("aria-invalid", "true");
        field("In, bytes/s").fill("10MiB");
        field("Connections").fill("77");
        submit.click();
        assertThat(page.locator("tbody")).containsText("77");
        button("Edit").click();
        field("Connections").fill("");
        field("Created topics").fill("unlimited");
        submit.click();
        assertThat(page.locator("tbody")).containsText("Unlimited");
        assertThat(page.locator("tbody")).not().containsText("77");
        assertThat(dialog).hasCount(0);
        button("Delete").click();
        submit.click();
        assertThat(page.getByText("No quotas yet")).isVisible();
    }

    @Test
    void teamHasItsOwnOverviewAndMenu(@TempDir Path directory) throws Exception {
        cluster.close();
        cluster = new ConsoleFixture(directory);
        cluster.startSecuredBroker(
                "secured",
                Map.of(
                        "innerClientAuthenticationCredentials",
                        "{\"accessKey\":\"servers\",\"secretKey\":\"servers-secret\"}"));
        console = cluster.startSharedConsole(null, "127.0.0.2");
        url = console.url();
        ApiClient root = new ApiClient(console);
        root.expect(200, "POST", "/session", "{'name':'root','password':'root-secret'}");
        root.expect(200, "POST", "/users", "{'name':'shop','secret':'shop-secret'}");
        for (String team : List.of("shop", "bank")) {
            root.expect(200, "POST", "/topics", "{'name':'%s-orders','queues':1}".formatted(team));
            root.expect(200, "POST", "/groups", "{'name':'%s-billing'}".formatted(team));
            root.expect(200, "POST", "/groups/" + team + "-billing/pause", "");
        }
        for (String resource : List.of("Topic:shop-*", "Group:shop-*")) {
            root.expect(200, "POST", "/users/shop/entries", "{'resource':'%s','actions':'All'}".formatted(resource));
        }

        open("/");
        field("User name").fill("shop");
        field("Password").fill("shop-secret");
        page.keyboard().press("Enter");
        assertThat(page.locator(".findings")).containsText("shop-billing");
        assertThat(page.locator("td > a.name")).hasText(new String[] {"shop-billing", "shop-orders"});
        assertThat(page.locator(".sidebar nav a"))
                .hasText(new String[] {"Overview", "Topics", "Consumer groups", "Messages"});
        assertThat(page.locator("main")).not().containsText("bank");
        assertThat(page.locator(".banner, a[href*='/brokers']")).hasCount(0);
        open("/users");
        assertThat(page.getByText("This page needs the right Get on the cluster."))
                .isVisible();
        Assertions.assertThat(root.get("/denials?q=shop").path("denials")).isEmpty();
    }

    private void open(String path) {
        page.navigate(url + path);
        Assertions.assertThat(problems).isEmpty();
    }

    private Locator button(String name) {
        return page.getByRole(
                AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
    }

    private Locator link(String name) {
        return page.getByRole(
                AriaRole.LINK, new Page.GetByRoleOptions().setName(name).setExact(true));
    }

    private Locator field(String label) {
        return page.getByLabel(label, new Page.GetByLabelOptions().setExact(true));
    }

    private Locator figure(String label) {
        return page.locator(".stats dt:text-is('" + label + "') + dd");
    }
}
