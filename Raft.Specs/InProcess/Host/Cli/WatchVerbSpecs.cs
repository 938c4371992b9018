using Raft.Host.Client;
using Raft.Host.Live;
using Raft.Specs.InProcess.Host.Fixtures;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Cli;

public sealed class WatchVerbSpecs
{
    // Everything here happens within milliseconds; a machine that is busy otherwise takes longer.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Each_change_is_one_line_of_position_kind_key_and_value()
    {
        await using var node = await FakeNode.Start();
        await node.Set("ana", "4");
        await node.Set("two\nlines", "x\ty");
        await node.Delete("ana");

        Assert.Equal(
            new CliRun(0, "1\tset\tana\t4\n2\tset\ttwo\\u000alines\tx\\u0009y\n3\tdelete\tana\n", ""),
            await Watch(node, "--from", "1", "--count", "3"));
        Assert.Equal(
            new CliRun(0, "3\tdelete\tana\n", ""), await Watch(node, "ana", "--exact", "--from", "2", "--count", "1"));
        Assert.Equal(
            """
            {"event":"start","index":0,"node":"node-1"}
            {"event":"change","index":2,"term":7,"key":"two\nlines","value":"x\ty"}

            """.ReplaceLineEndings("\n"),
            (await Watch(node, "tw", "--from", "1", "--count", "1", "--json")).Output);
    }

    [Fact]
    public async Task A_watcher_that_missed_changes_gets_a_notice_and_the_current_state()
    {
        await using var node = await FakeNode.Start(watch: WatchSettings.Default with { History = 1 });
        await node.Set("ana", "4");
        await node.Set("d", "8");
        await node.Set("d", "15");
        using var cluster = new ClusterClient([node.Address], MaxWait);
        using var patience = new CancellationTokenSource(MaxWait);
        var received = new List<string>();

        await foreach (var result in new WatchClient(cluster, _ => { }).Watch("", 1, MaxWait, patience.Token))
        {
            received.Add($"{result.Event} {result.Index}");
            if (result.Event == "listed")
                await node.Set("e", "16");
            if (result.Event == "change")
                break;
        }

        Assert.Equal(["start 0", "lost 3", "item 1", "item 3", "listed 3", "change 4"], received);
    }

    [Fact]
    public async Task The_watch_continues_at_another_node_after_the_last_position()
    {
        await using var other = await FakeNode.Start("node-2");
        var first = await FakeNode.Start("node-1");
        foreach (var node in new[] { first, other })
        {
            await node.Set("a", "1");
            await node.Set("b", "2");
        }

        var watch = CliRun.Run("watch", "--from", "1", "--count", "3", "--nodes", $"{first.Address},{other.Address}");
        await first.DisposeAsync();
        await other.Set("c", "3");

        // Either of the two may be asked first, but no change is missing or repeated.
        var result = await watch.WaitAsync(MaxWait);
        Assert.Equal((0, "1\tset\ta\t1\n2\tset\tb\t2\n3\tset\tc\t3\n"), (result.Code, result.Output));
    }

    [Fact]
    public async Task A_connection_that_breaks_within_a_transaction_loses_and_repeats_no_change()
    {
        await using var node = await FakeNode.Start();
        (int Id, int Index, string Key)[] all = [(4, 5, "a"), (4, 5, "b"), (5, 5, "c"), (6, 6, "a")];
        var connections = 0;
        // Each connection ends one event later than the one before.
        await using var breaking = await SpecProxy.Start((proxy, context) => context.Request.Path == "/v1/watch"
            ? SpecProxy.Answer(
                context, 200, "text/event-stream", Events(int.Parse(context.Request.Query["from"]!, null)))
            : proxy.Forward(context, node.Address));

        var result = await CliRun.Run("watch", "--from", "5", "--count", "4", "--nodes", breaking.Address)
            .WaitAsync(MaxWait);

        Assert.Equal((0, "5\tdelete\ta\n5\tdelete\tb\n5\tdelete\tc\n6\tdelete\ta\n"), (result.Code, result.Output));

        string Events(int from) => string.Concat(all.Where(one => one.Index >= from).Take(++connections).Select(one =>
            $"id: {one.Id}\nevent: change\ndata: "
            + $"{{\"event\":\"change\",\"index\":{one.Index},\"key\":\"{one.Key}\",\"deleted\":true}}\n\n"));
    }

    [Fact]
    public async Task Without_an_answer_the_watch_ends_at_its_timeout()
    {
        var result = await CliRun.Run("watch", "--nodes", $"127.0.0.1:{FreePort.Next()}", "--timeout", "300ms");

        Assert.Equal(new CliRun(3, "", "raft: no node responded within 300ms\n"), result);
    }

    [Theory]
    [InlineData("watch", "--from", "0")]
    [InlineData("watch", "--count", "0")]
    [InlineData("watch", "--exact")]
    [InlineData("top", "--interval", "1ms")]
    [InlineData("completion", "tcsh")]
    public async Task An_invalid_argument_is_exit_code_2(params string[] line) =>
        Assert.Equal(2, (await CliRun.Run(line)).Code);

    private static Task<CliRun> Watch(FakeNode node, params string[] more) =>
        CliRun.Run(["watch", "--nodes", $"{node.Address}", .. more]).WaitAsync(MaxWait);
}
