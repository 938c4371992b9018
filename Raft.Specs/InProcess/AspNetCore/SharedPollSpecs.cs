using System.Text;
using Microsoft.Extensions.Time.Testing;
using Raft.Actors.Protocol;
using Raft.AspNetCore;

namespace Raft.Specs.InProcess.AspNetCore;

/// <summary>What the open pages of a group ask of its other members.</summary>
public sealed class SharedPollSpecs
{
    private readonly LogTail _tail = new(command => Encoding.UTF8.GetString(command.Span));

    [Fact]
    public async Task Pages_share_a_question_while_it_runs_and_its_answer_while_that_is_fresh()
    {
        var (time, answer, asked) = (new FakeTimeProvider(), new TaskCompletionSource<int>(), 0);
        var poll = new SharedPoll<int>(time, () => ++asked == 1 ? answer.Task : Task.FromResult(asked));

        var left = poll.Latest(new CancellationToken(canceled: true));
        time.Advance(TimeSpan.FromSeconds(1));
        var waiting = poll.Latest(default);
        answer.SetResult(1);

        Assert.True(left.IsCanceled);
        Assert.Equal((1, 2, 2), (await waiting, await poll.Latest(default), await poll.Latest(default)));
    }

    [Fact]
    public void Only_new_entries_are_fetched()
    {
        var log = Enumerable.Repeat(1L, 100).ToList();

        Assert.Equal(new ReadLog(77, 24), Poll(log, term: 1, commit: 99));
        Assert.Null(Poll(log, term: 1, commit: 100));
        Assert.Equal(new ReadLog(101, 2), Poll([.. log, 1, 1], term: 1, commit: 100));
        Assert.Equal(Enumerable.Range(79, 24).Select(index => $"{index}"), _tail.Lines.Select(line => line.Text));
        Assert.Equal("a command", _tail.Lines[0].For(isAdmin: false).What);
    }

    [Fact]
    public void Entries_that_a_new_leader_may_have_replaced_are_fetched_again_but_only_after_a_change()
    {
        Poll([1, 1, 1, 1], term: 1, commit: 2);

        Assert.Equal(new ReadLog(3, 2), Poll([1, 1, 1, 1], term: 2, commit: 2));
        Assert.Null(Poll([1, 1, 1, 1], term: 2, commit: 2));
        Assert.Equal(new ReadLog(3, 2), Poll([1, 1, 2, 2], term: 2, commit: 4));
        Assert.Equal([1, 1, 2, 2], _tail.Lines.Select(line => line.Term));
    }

    [Fact]
    public void A_snapshot_leaves_no_gap_and_a_new_disk_no_old_entry()
    {
        Poll([1, 1], term: 1, commit: 2);

        Poll([1, 1, 1, 1, 1], term: 1, commit: 5, first: 5);
        Assert.Equal([5], _tail.Lines.Select(line => line.Index));
        Poll([], term: 0, commit: 0);
        Assert.Empty(_tail.Lines);
    }

    /// <summary>Polls a member whose entries have these terms, and returns what was fetched.</summary>
    private ReadLog? Poll(List<long> log, long term, long commit, long first = 1)
    {
        var read = _tail.Missing(new NodeStatus
        {
            Node = new("n1"),
            Role = NodeRole.Follower,
            Term = term,
            Leader = null,
            VotedFor = null,
            CommitIndex = commit,
            AppliedIndex = commit,
            LastIndex = log.Count,
            SnapshotIndex = first - 1,
            Configuration = ClusterConfiguration.Empty,
            Peers = [],
        });
        if (read is null)
            return null;
        var entries = log.Select((entryTerm, at) => new LogEntry
        {
            Index = at + 1,
            Term = entryTerm,
            Kind = EntryKind.Command,
            Payload = Encoding.UTF8.GetBytes($"{at + 1}"),
        });
        _tail.Add(new(first, log.Count, commit, [.. entries.Skip((int)Math.Max(read.From, first) - 1)]));
        return read;
    }
}
