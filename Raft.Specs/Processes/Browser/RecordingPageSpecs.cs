using Microsoft.Playwright;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Processes.Browser;

/// <summary>Recordings on the page of a running demo.</summary>
public sealed class RecordingPageSpecs(DemoPage demo) : IClassFixture<DemoPage>
{
    [BrowserFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_recording_is_saved_opened_and_replayed()
    {
        var page = await demo.Open();
        IDownload download = null!;
        string[] lines = [];
        await Wait.Until("enough was seen to be saved", async () =>
        {
            download = await page.RunAndWaitForDownloadAsync(() => page.ClickAsync("#save"));
            lines = await File.ReadAllLinesAsync((await download.PathAsync())!);
            return lines.Length > 10;
        });
        Assert.StartsWith(
            "{\"raftRecording\":1,\"nodes\":[\"node-1\",\"node-2\",\"node-3\"]}", lines[0], StringComparison.Ordinal);

        await page.SetInputFilesAsync("#file", await download.PathAsync());
        await Wait.Until("it is replayed", async () => await DemoPage.Text(page, "#mode") == "replay");
        await Wait.Until("what was cannot be killed", () => page.Locator("#kill-leader").IsDisabledAsync());
        Assert.Equal(0, await page.Locator("#rows button").CountAsync());
        Assert.True(await page.IsDisabledAsync("button[value=set]"));
        await page.SelectOptionAsync("#pace", "0.1");
        await page.ClickAsync("#step");
        Assert.Equal("Play", await DemoPage.Text(page, "#play"));
        await page.Locator("#position").FillAsync("1000");
        await Wait.Until("the end of the recording shows its leader", async () =>
            (await DemoPage.Text(page, "#fact-leader")).StartsWith("node-", StringComparison.Ordinal));

        await page.ClickAsync("#live");
        await Wait.Until("it is live again", async () => await DemoPage.Text(page, "#mode") == "live");
        await Wait.Until("what is can be killed", () => page.Locator("#kill-leader").IsEnabledAsync());

        await page.SetInputFilesAsync(
            "#file", new FilePayload { Name = "other.jsonl", MimeType = "text/plain", Buffer = "{}\n"u8.ToArray() });
        await Wait.Until("it is refused", async () =>
            (await DemoPage.Text(page, "#tape-note")).Contains("is not a recording", StringComparison.Ordinal));
    }

    [BrowserFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_recording_of_each_released_version_is_replayed()
    {
        var page = await demo.Open();
        foreach (var release in Release.All)
        {
            await page.SetInputFilesAsync("#file", release.File("recording.jsonl"));
            await Wait.Until("it is replayed", async () => await DemoPage.Text(page, "#mode") == "replay");
            await page.Locator("#position").FillAsync("1000");
            await Wait.Until("the end of the recording shows its leader", async () =>
                (await DemoPage.Text(page, "#fact-leader")).StartsWith("node-1", StringComparison.Ordinal));
            await page.ClickAsync("#live");
            await Wait.Until("it is live again", async () => await DemoPage.Text(page, "#mode") == "live");
        }
    }

    [BrowserFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_steps_of_an_election_are_in_order_although_its_events_arrived_in_another_one()
    {
        var page = await demo.Open();
        var recording = await page.EvaluateAsync<string>("""
            () => {
              const role = (role, term, leader) => ({ kind: "role", role, term, leader });
              const send = (kind, to, term) => ({ kind, to, term, ok: true });
              const state = { role: "follower", term: 1, log: [] };
              const a = [role("canvassing", 1), send("preVote", "b", 2), role("candidate", 2), send("vote", "b", 2)];
              const b = [send("preVoteReply", "a", 1), send("voteReply", "a", 2), role("follower", 2, "a")];
              return [
                { raftRecording: 1, nodes: ["a", "b", "c"] },
                ...["a", "b"].map((node) => ({ t: 1000, node, frame: { state } })),
                { t: 2000, node: "b", frame: { news: b } },
                { t: 2020, node: "a", frame: { news: [...a, send("vote", "c", 2), role("leader", 2, "a")] } },
                ...[1500, 2500, 3500].map((t) => ({ t, node: "c", link: "down" })),
              ].sort((one, other) => (one.t ?? 0) - (other.t ?? 0)).map((line) => JSON.stringify(line)).join("\n");
            }
            """);

        await page.SetInputFilesAsync("#file", new FilePayload
        {
            Name = "election.jsonl",
            MimeType = "text/plain",
            Buffer = System.Text.Encoding.UTF8.GetBytes(recording),
        });

        Assert.Equal(
            [
                "c is down.", "a starts a pre-vote in term 1.", "a sends b a pre-vote request.",
                "b grants a its pre-vote.", "a is a candidate in term 2.", "a sends b a vote request.",
                "b grants a its vote.", "a leads in term 2.", "b follows a in term 2.", "The recording ends here.",
            ],
            (await DemoPage.Steps(page)).Select(step => step.Note));
    }

    [BrowserFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task A_recording_keeps_its_keys_and_its_election_for_an_hour_of_heartbeats_or_of_writes()
    {
        var page = await demo.Open();

        var kept = await page.EvaluateAsync<string[]>("""
            async () => {
              const { Model } = await import("/dashboard/model.js");
              const { Tape } = await import("/dashboard/tape.js");
              return [0, 1].map((writes) => {
                const tape = new Tape(["a"]);
                const add = (t, news) => tape.add({
                  t, node: "a", frame: { news, state: { role: "leader", term: 2, log: [], commit: writes * t } },
                });
                tape.add({ t: 1000, items: [{ key: "ana" }], total: 1 });
                add(1000, [{ kind: "role", role: "leader", term: 2 }]);
                for (let t = 1000; t < 3_600_000; t += 40)
                  add(t, [{ kind: "append", to: "b", term: 2 }]);
                const { records, thinUntil } = Tape.read(tape.copy().write());
                const model = new Model(["a"]);
                records.forEach((record) => model.apply(record));
                const size = thinUntil ? "thin" : records.length < 200 ? "small" : "large";
                return `${model.list.items[0].key}, ${model.events[0].text}, ${size}`;
              });
            }
            """);

        Assert.Equal(["ana, a leads term 2, small", "ana, a leads term 2, thin"], kept);
    }

    [BrowserFact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public async Task The_long_terms_after_a_restore_fit_into_the_cells_of_the_log()
    {
        var recording = (await File.ReadAllTextAsync(Release.Of("0.2.0").File("recording.jsonl")))
            .Replace("\"term\":1,", "\"term\":31211282,", StringComparison.Ordinal);
        var page = await demo.Open();

        await page.SetInputFilesAsync("#file", new FilePayload
        {
            Name = "restored.jsonl",
            MimeType = "text/plain",
            Buffer = System.Text.Encoding.UTF8.GetBytes(recording),
        });

        var cell = page.Locator("#rows .cell[title*='term 31211282']").First;
        Assert.Equal("’82", await cell.TextContentAsync());
        Assert.True(await cell.EvaluateAsync<bool>("""
            (cell) => {
              const text = document.createRange();
              text.selectNodeContents(cell);
              const { width, height } = text.getBoundingClientRect();
              return width <= cell.clientWidth && height <= cell.clientHeight;
            }
            """));
        await Wait.Until("the circle has the last digits", async () =>
            await page.Locator(".node .term").First.TextContentAsync() == "term ’82");
    }

    [BrowserFact]
    [Trait(SpecRun.Trait, SpecRun.Nightly)]
    public async Task A_simulated_run_begins_with_connected_nodes_and_is_faster_while_nothing_happens()
    {
        const string recording = """
            {"raftRecording":1,"nodes":["n1","n2"],"simulated":true}
            {"t":1000,"items":[]}
            {"t":301000,"node":"n2","link":"down"}

            """;
        var page = await demo.Open();

        await page.SetInputFilesAsync("#file", new FilePayload
        {
            Name = "seed.jsonl",
            MimeType = "text/plain",
            Buffer = System.Text.Encoding.UTF8.GetBytes(recording),
        });

        await Wait.Until("both run", async () => await DemoPage.Text(page, "#fact-up") == "2 of 2");
        Assert.StartsWith("No leader.", await DemoPage.Text(page, "#story"), StringComparison.Ordinal);
        // The page draws the line between them several times in this time.
        Assert.Equal(0, await page.EvaluateAsync<int>("""
            async () => {
              let cut = 0;
              for (let i = 0; i < 20; i++) {
                await new Promise((next) => setTimeout(next, 50));
                cut += document.querySelectorAll(".links .cut").length;
              }
              return cut;
            }
            """));
        Assert.Equal("Pause", await DemoPage.Text(page, "#play"));
        await Wait.Until("it has ended", async () => await DemoPage.Text(page, "#play") == "Play");
    }
}
