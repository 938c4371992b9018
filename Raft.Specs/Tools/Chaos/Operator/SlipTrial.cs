using System.Text.RegularExpressions;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.Tools.Chaos.Operator;

/// <summary>
/// Follows a runbook with one slip. Either all acknowledged writes that the runbook promises can then be read, or a
/// command fails or a node is unready, with a message that names the cause. In that case the operator follows the
/// runbook again, and its promise must hold after all.
/// </summary>
internal sealed class SlipTrial(
    OperatedCluster cluster, OperatorLoad load, Runbooks books, OperatorSteps steps, Action<string> say)
{
    private OperatedNodes Nodes => cluster.Nodes;

    public async Task Run(Slip slip)
    {
        var node = steps.OneOf(cluster.Members);
        var other = steps.OneOf(cluster.Members.Except([node]));
        var book = await Prepare(slip.Book, node);
        // A write to a wrong cluster is no part of the runbook's promise.
        await load.Pause();
        var promised = book.Kept ?? load.Owed();
        var cause = slip.Cause?.Replace("NAME", NodeSettings.NameOf(node)).Replace("OTHER", NodeSettings.NameOf(other));

        var message = await Follow(book, slip, other, cause) ?? await Judge(promised, cause);

        say(message is null ? "does no harm" : $"is noticed: {message.Trim().ReplaceLineEndings(" ")}");
        if (message is not null)
        {
            await RemoveLeftovers(slip, node, other);
            await books.Follow(book);
        }
        else if (book.Kept is not null)
        {
            await load.BeginHistory(book.Kept);
        }
    }

    private static string HalfOf(string backup)
    {
        var (half, bytes) = (Path.Combine(Path.GetDirectoryName(backup)!, "half.raft"), File.ReadAllBytes(backup));
        File.WriteAllBytes(half, bytes[..(bytes.Length / 2)]);
        return half;
    }

    private static string Renamed(string name) => name.Replace("node", "blue", StringComparison.Ordinal);

    private static StepInput Changed(StepInput input, SlipKind kind, NodeSettings other) => kind switch
    {
        SlipKind.Interrupt => input with { IsInterrupted = true },
        SlipKind.OtherMachine => input with { Node = other },
        SlipKind.OtherMembersName => input with { Node = input.Node with { Name = other.Name } },
        SlipKind.NewNames => input with
        {
            Node = input.Node with
            {
                Name = Renamed(input.Node.Name),
                Members = input.Node.Members.ToDictionary(member => Renamed(member.Key), member => member.Value),
            },
        },
        SlipKind.OtherSpelling => input with { Node = input.Node with { Group = input.Node.Group.ToUpperInvariant() } },
        SlipKind.OtherFolder => input with { Node = input.Node with { Volume = $"{input.Node.Volume}-other" } },
        SlipKind.HalfAFile => input with { OtherFile = HalfOf },
        SlipKind.OtherKindOfFile => input with
        {
            OtherFile = _ => Path.Combine(Repository.Root, "Raft.Specs", "Released", "0.3.0", "backup.raft"),
        },
        SlipKind.ClockBehind => input with { Date = "2022-02-02 12:00:00" },
        SlipKind.ClockAhead => input with { Date = "2106-02-02 12:00:00" },
        _ => input,
    };

    private async Task<Runbook> Prepare(SlipBook book, int node)
    {
        if (book == SlipBook.MoveAll)
            steps.ReaddressAll();
        return book switch
        {
            SlipBook.Restore => books.Restore(await steps.Backup(), [node]),
            SlipBook.Recover => books.Recover(node, await load.AssertOwedOn(node)),
            SlipBook.ReplaceDisk => await LoseDisk(node),
            SlipBook.MoveAll => books.MoveAll(node),
            SlipBook.RestartOne => books.Restart(node),
            _ => books.Restart([.. cluster.Members]),
        };
    }

    /// <summary>The operator begins when the loss shows. Just before, the node has still answered its leader.</summary>
    private async Task<Runbook> LoseDisk(int node)
    {
        var book = books.ReplaceDisk(node, await cluster.IsLearner(node));
        await Nodes.Kill(node);
        await cluster.Poll("raft status reports a silent member", async () =>
            await cluster.Try("status") is var status
            && (status.Output + status.Error).Contains("[member-silent]", StringComparison.Ordinal));
        return book;
    }

    /// <summary>Returns the message of the step that has stopped the operator, or null.</summary>
    private async Task<string?> Follow(Runbook book, Slip slip, int other, string? cause)
    {
        var printed = "";
        try
        {
            foreach (var step in book.Steps)
            {
                var times = step.Name != slip.Step ? 1
                    : slip.Kind switch { SlipKind.Skip => 0, SlipKind.Repeat => 2, _ => 1 };
                for (; times > 0; times--)
                    await Task.WhenAll(step.Machines.Select(machine => step.Run(InputOf(step, machine))));
                if (step.Name == slip.Step && slip.IsOnlyPrinted)
                    throw new StepFailedException(printed);
            }

            if (slip.Kind != SlipKind.RepeatLater)
                return null;
            await cluster.AllReady();
            foreach (var step in book.Steps.Where(step => step.Name is Runbooks.Stop or Runbooks.Aside
                or Runbooks.Command or Runbooks.Start))
                await step.Run(InputOf(step, step.Machines[0]));
            return null;
        }
        catch (StepFailedException failed)
        {
            Assert.True(cause is not null, $"the slip must do no harm, but {failed.Message}");
            Assert.True(Regex.IsMatch(failed.Message, cause), $"no cause like '{cause}' is named: {failed.Message}");
            return failed.Message;
        }

        StepInput InputOf(RunbookStep step, int machine)
        {
            var input = new StepInput(cluster.Settings(machine)) { Refusal = cause, Read = text => printed = text };
            return step.Name == slip.Step ? Changed(input, slip.Kind, cluster.Settings(other)) : input;
        }
    }

    /// <summary>Waits until a node names the cause, and returns that; or until all nodes keep the promise.</summary>
    private async Task<string?> Judge(Dictionary<string, string> promised, string? cause)
    {
        var (reports, named) = (Array.Empty<Response>(), default(Response));
        await cluster.Poll($"all nodes are ready, or one names a cause like '{cause}'", async () =>
        {
            reports = await Task.WhenAll(cluster.Members.Select(Report));
            named = Array.Find(reports, one => !one.IsDone && cause is not null && Regex.IsMatch(one.Text, cause));
            return named is not null || Array.TrueForAll(reports, one => one.IsDone);
        }, () => string.Join('\n', reports.AsEnumerable()));
        // A node may be unready, but none may serve without the writes. A read waits some seconds for a leader.
        await Task.WhenAll(cluster.Members.Select(async node =>
        {
            if (named is null || (await cluster.Send(node, HttpMethod.Get, "/v1/kv?limit=1")).IsDone)
                await load.AssertHas(node, promised);
        }));
        return named?.Text;
    }

    /// <summary>What an operator sees of a node: its readiness and status, or the last words of its process.</summary>
    private async Task<Response> Report(int node)
    {
        if (Nodes.Started.Contains(node) && Nodes[node] is { HasExited: true } ended)
            return new(0, $"node-{node} has ended with {await ended.Exit(Wait.Limit)}: {ended.Output}{ended.Error}");
        return await cluster.Ready(node);
    }

    /// <summary>Undoes what a command has done in the wrong place, which is no part of any runbook.</summary>
    private async Task RemoveLeftovers(Slip slip, int node, int other)
    {
        var typed = Changed(new(cluster.Settings(node)), slip.Kind, cluster.Settings(other)).Node;
        if (slip is { Book: SlipBook.ReplaceDisk, Kind: SlipKind.NewNames })
            await cluster.Command("remove", typed.Name);
        var wrong = Nodes.Program.DataOf(typed);
        if (slip is { Step: Runbooks.Command, Kind: SlipKind.OtherFolder or SlipKind.OtherMembersName }
            && wrong != Nodes.DataOf(node) && Directory.Exists(wrong))
            Directory.Delete(wrong, recursive: true);
    }
}
