using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Raft.Actors.Configuration;
using Raft.Host.Api;
using Raft.Host.Configuration;
using Raft.Host.Nodes;
using Raft.Host.Output;
using Raft.Host.Top;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace Raft.Host.Cli;

/// <summary><c>raft top</c>: all nodes on one screen.</summary>
internal sealed class TopVerb : ClientVerb
{
    // How often the keyboard is read.
    private static readonly TimeSpan KeyInterval = TimeSpan.FromMilliseconds(50);

    private const int WideEnough = 110;
    private const int AddressColumn = 1;
    private const int RoleColumn = 2;

    private static readonly string[] Headings =
        ["node", "address", "role", "term", "commit", "applied", "lag", "writes/s", "p50 ms", "p99 ms", "journal ms"];

    private readonly Option<bool> _once = new("--once")
    {
        Description = "Print one table and exit (default when the output is not a terminal)",
    };

    private readonly Option<string> _interval = new("--interval")
    {
        Description = "Time between two updates, 100ms to 1m",
        HelpName = "TIME",
        DefaultValueFactory = _ => "1s",
    };

    public TopVerb()
        : base(
            "top",
            "Show all nodes on one screen, with their load. Columns: node, address, role, term, commit index, applied "
                + "index, lag in entries, writes per second, latency of writes in milliseconds (p50 and p99, on the "
                + "leader) and of the journal (p99). q or Ctrl-C exits. With --once: exit code 3 if no node responds, "
                + "1 without a leader.",
            "raft top",
            "raft top --once                 # one table, also for a file or a pipe",
            "raft top --interval 5s --json   # one line of JSON per update, until Ctrl-C",
            "raft top --once --json | jq '.nodes[] | {node, lag}'")
    {
        Add(_once);
        Add(_interval);
    }

    protected override bool IsForAnyGroup => true;

    protected override bool IsForSets => true;

    protected override async Task<int> Run(ParseResult line, CancellationToken cancel)
    {
        var interval = Interval(line);
        using var cluster = Cluster(line);
        using var stop = new StopSignals();
        var watch = new TopWatch(cluster);
        try
        {
            if (Set is { } set)
                return await WatchSet(line, new SetWatch(set, cluster), interval, stop);
            await WriteOthers(line, cluster, await cluster.GetStatus(stop.Token), stop.Token);
            if (IsEmbedded)
                WriteError(line, "the latencies of an embedded group are only in the metrics of its application");
            if (IsOnce(line))
                return await Once(line, watch, interval, stop.Token);
            if (WantsJson(line))
                await Lines(line, watch, interval, stop.Token);
            else
                await Screen(async () => TableOf(await watch.Sample(stop.Token)), interval, stop);
        }
        catch (OperationCanceledException) when (stop.Token.IsCancellationRequested)
        {
            // The user ended it.
        }
        return ExitCode.Done;
    }

    private bool IsOnce(ParseResult line) => line.GetValue(_once) || (!WantsJson(line) && !IsTerminal(line));

    private async Task<int> WatchSet(ParseResult line, SetWatch watch, TimeSpan interval, StopSignals stop)
    {
        string[] headings = ["writes/s", "busiest"];
        if (!IsOnce(line) && !WantsJson(line))
        {
            await Screen(Draw, interval, stop);
            return ExitCode.Done;
        }

        await watch.Sample(stop.Token);
        while (true)
        {
            await Task.Delay(interval, stop.Token);
            var (sample, output) = (await watch.Sample(stop.Token), line.InvocationConfiguration.Output);
            if (WantsJson(line))
                await output.WriteLineAsync(JsonSerializer.Serialize(sample, TopJson.Bodies.SetTopBody));
            else if (sample.Set is not null)
                SetLines.Print(line, sample.Set, headings, host => Load(sample, host.Node));
            await output.FlushAsync(stop.Token);
            if (!IsOnce(line))
                continue;
            if (sample.Set is null)
                return Fail(line, watch.Refusal!);
            WriteError(line, sample.Set.Summary);
            return SetLines.CodeOf(sample.Set);
        }

        async Task<IRenderable> Draw() => await watch.Sample(stop.Token) is var sample && sample.Set is { } set
            ? new Rows(SetLines.TableOf(set, headings, host => Load(sample, host.Node)), new Text(set.Summary))
            : new Text(sample.Error!);

        static string[] Load(SetTopBody sample, string node) => sample.Load.Where(one => one.Node == node)
            .SelectMany(one => (string[])[Text(one.WritesPerSecond), one.Busiest ?? "-"]).ToArray();
    }

    private TimeSpan Interval(ParseResult line) =>
        Durations.TryParse(line.GetValue(_interval)!, out var interval)
        && interval >= TimeSpan.FromMilliseconds(100) && interval <= TimeSpan.FromMinutes(1)
            ? interval
            : throw new UsageException($"--interval {line.GetValue(_interval)}: must be a time from 100ms to 1m");

    private async Task<int> Once(ParseResult line, TopWatch watch, TimeSpan interval, CancellationToken cancel)
    {
        await watch.Sample(cancel);
        await Task.Delay(interval, cancel);
        var rows = await watch.Sample(cancel);
        if (WantsJson(line))
            Write(line, rows);
        else if (IsTerminal(line))
            Terminal.Out.Write(TableOf(rows));
        else
            PrintLines(line.InvocationConfiguration.Output, rows);
        if (rows.All(row => row.Role is null))
            return FailWithoutStatus(line, watch.Nodes);
        return rows.Any(row => row.Role == "leader") ? ExitCode.Done : ExitCode.NotFound;
    }

    private static async Task Lines(ParseResult line, TopWatch watch, TimeSpan interval, CancellationToken cancel)
    {
        for (; ; await Task.Delay(interval, cancel))
            Write(line, await watch.Sample(cancel));
    }

    private static async Task Screen(Func<Task<IRenderable>> draw, TimeSpan interval, StopSignals stop)
    {
        Exception? ended = null;
        Terminal.Out.AlternateScreen(() =>
        {
            var live = Terminal.Out.Live(new Text("waiting for the nodes …")).StartAsync(async screen =>
            {
                while (true)
                {
                    screen.UpdateTarget(View(await draw(), interval));
                    await WaitForKey(interval, stop);
                }
            });
            ended = Record(live);
        });
        if (ended is not null and not OperationCanceledException)
            System.Runtime.ExceptionServices.ExceptionDispatchInfo.Throw(ended);
    }

    // Leave the alternate screen before anything else is printed.
    private static Exception? Record(Task live)
    {
        try
        {
            live.GetAwaiter().GetResult();
            return null;
        }
        catch (Exception end)
        {
            return end;
        }
    }

    private static async Task WaitForKey(TimeSpan interval, StopSignals stop)
    {
        for (var clock = System.Diagnostics.Stopwatch.StartNew(); clock.Elapsed < interval;
            await Task.Delay(KeyInterval, stop.Token))
        {
            if (!Console.IsInputRedirected && Console.KeyAvailable
                && Console.ReadKey(intercept: true).KeyChar is 'q' or 'Q')
                stop.Stop();
        }
    }

    private static Rows View(IRenderable table, TimeSpan interval) => new(
        table,
        new Markup($"[grey]{DateTime.Now.ToString("HH:mm:ss", CultureInfo.InvariantCulture)}, "
            + $"every {interval.TotalSeconds:0.#} s; q exits[/]"));

    private static Table TableOf(IReadOnlyList<TopRow> rows)
    {
        // A narrow window has room for the numbers only if lines and addresses are left out.
        var isWide = Terminal.Out.Profile.Width >= WideEnough;
        var shown = Enumerable.Range(0, Headings.Length).Where(i => isWide || i != AddressColumn).ToList();
        var table = new Table().Border(isWide ? TableBorder.Rounded : TableBorder.None);
        foreach (var i in shown)
        {
            var column = new TableColumn(Headings[i])
            {
                Alignment = i <= RoleColumn ? Justify.Left : Justify.Right,
                NoWrap = true,
            };
            column.Padding = isWide ? column.Padding : new Padding(0, 0, 1, 0);
            table.AddColumn(column);
        }
        foreach (var row in rows)
        {
            var cells = Cells(row).Select(Markup.Escape).ToArray();
            cells[RoleColumn] = $"[{StatusVerb.Colour(row.Role)}]{cells[RoleColumn]}[/]";
            table.AddRow([.. shown.Select(i => cells[i])]);
        }
        return table;
    }

    private static void PrintLines(TextWriter output, IReadOnlyList<TopRow> rows)
    {
        foreach (var row in rows)
            output.WriteLine(string.Join('\t', Cells(row)));
    }

    private static string[] Cells(TopRow row) =>
    [
        row.Node ?? "-", row.Address, row.Role ?? row.Error ?? "-", Text(row.Term), Text(row.CommitIndex),
        Text(row.AppliedIndex), Text(row.Lag), Text(row.WritesPerSecond), Time(row.CommitP50Ms), Time(row.CommitP99Ms),
        Time(row.JournalP99Ms),
    ];

    private static string Text(double? number) => number?.ToString("0.#", CultureInfo.InvariantCulture) ?? "-";

    private static string Time(double? milliseconds) =>
        milliseconds?.ToString("0.0", CultureInfo.InvariantCulture) ?? "-";

    private static void Write(ParseResult line, IReadOnlyList<TopRow> rows)
    {
        var output = line.InvocationConfiguration.Output;
        output.WriteLine(JsonSerializer.Serialize(new TopBody(DateTimeOffset.UtcNow, rows), TopJson.Bodies.TopBody));
        output.Flush();
    }
}
