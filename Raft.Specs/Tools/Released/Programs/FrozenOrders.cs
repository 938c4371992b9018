using System.Text.Json.Nodes;
using Raft.Actors.Machines;
using Raft.Specs.Tools.Fixtures;
using static Raft.Specs.Released.Orders;

namespace Raft.Specs.Released;

/// <summary>
/// Writes frozen folders of <see cref="Orders"/> at each stage of a change. Beside the data lies what the release
/// answered when it continued on a copy.
/// </summary>
internal static class FrozenOrders
{
    public const string AnswersFile = "answers.txt";

    /// <summary>The folders.</summary>
    public const string BeforeActivation = "migration-before-activation", Copying = "migration-copying",
        Switched = "migration-switched", Rekeying = "migration-of-a-key", Widening = "widened-type";

    public static IEnumerable<string> Stages => [BeforeActivation, Copying, Switched, Rekeying, Widening];

    public static async Task<int> Run(string frozen)
    {
        await Write<Repriced>(Path.Combine(frozen, BeforeActivation), node => node.Client.Send(new Put(7, 2, 950)));
        await WriteDuringCopy<Repriced>(Path.Combine(frozen, Copying));
        await WriteDuringCopy<Rekeyed>(Path.Combine(frozen, Rekeying));
        await Write<Repriced>(Path.Combine(frozen, Switched), async node =>
        {
            await Switch(node);
            await node.Client.Send(new Put(7, 2, 950));
        });
        await Write<Widened>(Path.Combine(frozen, Widening), async node =>
        {
            await node.Client.Send(new Put(7, 2, 5_000_000_000));
            await node.TakeSnapshot();
            await node.Client.Send(new Put(9, 2, 6_000_000_000));
        });
        foreach (var stage in Stages)
            await File.WriteAllLinesAsync(Path.Combine(frozen, stage, AnswersFile), await Answers(frozen, stage));
        return 0;
    }

    public static Task<List<string>> Answers(string frozen, string stage) => stage switch
    {
        Widening => Answers<Widened>(Path.Combine(frozen, stage)),
        Rekeying => Answers<Rekeyed>(Path.Combine(frozen, stage)),
        _ => Answers<Repriced>(Path.Combine(frozen, stage)),
    };

    /// <summary>Reads a copy of the data as it is, and again after the rest of its migration and a write.</summary>
    public static async Task<List<string>> Answers<TMachine>(string data) where TMachine : RaftTableMachine
    {
        var copy = Directory.CreateTempSubdirectory("raft-orders-").FullName;
        Folders.Copy(data, copy);
        List<string> answers = [];
        // Without room, a copy stays where the release has left it.
        await using (var node = await OrderNode.Start<TMachine>(copy, Limit(1)))
        {
            answers.Add($"version {(await node.Client.Versions()).Active}");
            if (typeof(TMachine) != typeof(Rekeyed))
                answers.Add(await node.Client.Read(new All()));
        }

        await using (var node = await OrderNode.Start<TMachine>(copy))
        {
            await Switch(node);
            await node.Client.Send(new Put(Rows, 1, 800));
            answers.Add(await node.Client.Read(new All()));
            answers.Add(await node.Client.Read(new Search()));
        }

        Directory.Delete(copy, recursive: true);
        return answers;
    }

    private static string Limit(long bytes) => $"--raft:maxStateSize={bytes}B";

    private static async Task Switch(OrderNode node)
    {
        if (await node.Client.Versions() is var versions && versions.Active < versions.Newest)
            await node.Client.Activate(versions.Newest);
        await Wait.Until("the index can be searched", async () => (await node.Client.TryRead(new Search())).IsAnswered);
    }

    /// <summary>The first release leaves rows in a snapshot and in the log, and then the next one works.</summary>
    private static async Task Write<TMachine>(string data, Func<OrderNode, Task> work, params string[] settings)
        where TMachine : RaftTableMachine
    {
        await using (var first = await OrderNode.Start<First>(data))
        {
            await first.Client.Send(new Put(0, Rows, 1_000));
            await first.TakeSnapshot();
            await first.Client.Send(new Put(5, 1, 2_000));
        }

        await using var next = await OrderNode.Start<TMachine>(data, settings);
        await work(next);
    }

    private static async Task WriteDuringCopy<TMachine>(string data) where TMachine : RaftTableMachine
    {
        await Write<TMachine>(data, async node =>
        {
            // This call begins the copy, and would then wait for its end.
            using var stop = new CancellationTokenSource();
            var rehearsal = node.Client.RehearseActivation(2, stop.Token);
            await Wait.Until("the copy has taken a step", () => node.Brake.HasHeld || rehearsal.IsFaulted);
            await node.TakeSnapshot();
            await stop.CancelAsync();
            await rehearsal.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }, OrderNode.Braked);
        await CheckCopyIsMidway<TMachine>(data);
    }

    private static async Task CheckCopyIsMidway<TMachine>(string data) where TMachine : RaftTableMachine
    {
        var copy = Directory.CreateTempSubdirectory("raft-orders-").FullName;
        Folders.Copy(data, copy);
        await using (var node = await OrderNode.Start<TMachine>(copy, Limit(1)))
        {
            await node.Client.Versions();       // until it has applied its log
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
            var tables = JsonNode.Parse(await http.GetStringAsync($"{node.Root}/groups/{OrderNode.Group}/v1/tables"))!;
            var work = tables["items"]![0]!["work"]!.AsArray();
            if (!work.Any(job => (string?)job!["state"] == "running" && (int?)job["rowsDone"] is > 0 and < Rows))
                throw new InvalidOperationException($"the stored copy is not midway: {work}");
        }

        Directory.Delete(copy, recursive: true);
    }
}
