using Akka.Actor;
using Microsoft.Data.Sqlite;
using Raft.Actors;
using Raft.Actors.Driver;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Specs.InProcess.Fixtures;
using static Raft.Specs.InProcess.Fixtures.GroupHosts;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>The high-water marks of several groups in one snapshot store.</summary>
public sealed class SharedMarksSpecs
{
    [Fact]
    public async Task Waiting_marks_are_saved_before_a_later_request_where_each_version_reads_them()
    {
        await using var hosts = new GroupHosts();

        var saves = Share(hosts, "a", "b");

        Assert.Equal(7, ImagesOf(hosts, "b").LoadMark()!.Position);
        Assert.All(await saves, Assert.Null);
    }

    [Fact]
    public async Task Marks_share_one_transaction_and_each_node_hears_of_its_failure()
    {
        await using var hosts = new GroupHosts();
        Assert.Null(ImagesOf(hosts, "a").LoadMark());
        using var file = new SqliteConnection($"Data Source={hosts.FolderOf(0).FullName}/snapshots.db;Pooling=False");
        file.Open();
        file.Run("CREATE TRIGGER fails BEFORE INSERT ON snapshot WHEN NEW.persistence_id = 'b/mark' "
            + "BEGIN SELECT RAISE(ABORT, 'no room'); END");

        var saves = Share(hosts, "a", "b");

        Assert.Null(ImagesOf(hosts, "a").LoadMark());
        Assert.All(await saves, failure => Assert.Contains("no room", failure!.Message));
    }

    [Fact]
    public async Task The_mark_of_each_group_reaches_its_last_write_without_another_request()
    {
        await using var hosts = new GroupHosts();
        var groups = hosts[0].StartShards("p", 3, Ballast.Create);
        using var file = new SqliteConnection($"Data Source={hosts.FolderOf(0).FullName}/snapshots.db;Pooling=False");
        using var read = file.Prepare("SELECT payload FROM snapshot WHERE persistence_id = @0", 1);

        foreach (var group in groups.Concat(groups))
        {
            await Write(group.Client);
            var last = (await group.Client.Status(MaxWait)).LastIndex;

            file.Open();
            await Wait.Until($"{group.Name} has marked entry {last}", () =>
                read.With($"raft-{group.Name}-h0/mark").ExecuteScalar() is byte[] row
                && ((HighWaterMark)Actors.Protocol.Serialization.RaftCodec.Decode("HW", row)).LastLogIndex >= last);
        }
    }

    private static IImageStore ImagesOf(GroupHosts hosts, string owner) => PluginImages.Of(
        hosts.Systems[0], owner, RaftSettings.Create(hosts.Systems[0].Settings.Config.GetConfig("raft")));

    private static Task<Exception?[]> Share(GroupHosts hosts, params string[] owners) =>
        Task.WhenAll(owners.Select(owner =>
        {
            var done = new TaskCompletionSource<Exception?>(TaskCreationOptions.RunContinuationsAsynchronously);
            Akka.Persistence.Persistence.Instance.Apply(hosts.Systems[0]).SnapshotStoreFor("raft.snapshots").Tell(
                new SharedMark(owner, new(1, 0, 7, 1, null, 1, 5), TimeSpan.FromDays(10_000), done.SetResult));
            return done.Task;
        })).WaitAsync(MaxWait);
}
