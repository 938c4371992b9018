using Raft.Actors.Machines;
using Raft.Specs.InProcess.Tables;

namespace Raft.Specs.InProcess.Groups;

/// <summary>Causes the problems of tables.</summary>
internal static class TableFaults
{
    public static Fault Rename(Ward ward)
    {
        var users = new UserTables(ward);
        users.Deploy(UserTables.Misnamed, ward.Follower);
        return new(ward.Follower, ward.Follower, _ => users.Deploy(UserTables.First, ward.Follower));
    }

    public static Fault Duplicate(Ward ward)
    {
        var users = new UserTables(ward, nodes: 1);
        users.Send(new UserTables.Put(1, "same"));
        users.Send(new UserTables.Put(2, "same"));
        users.Deploy(UserTables.Indexed, ward.Leader);
        return new(ward.Leader, null, _ =>
        {
            users.Send(new UserTables.Put(2, "other"));
            var rebuild = TableMessages.Request(TableRequestKind.RebuildIndex, "users:Email:unique"u8);
            ward.Cluster.Wait(ward.Leader.Group().Client.Execute(rebuild, Ward.Limit));
        });
    }

    public static Fault BreakMigration(Ward ward)
    {
        var users = new UserTables(ward, nodes: 1);
        users.Send(new UserTables.Put(1, "no domain"));
        users.Deploy(UserTables.Migrating, ward.Leader);
        Assert.Throws<CommandFailedException>(() => { _ = users.Call(client => client.Activate(2)); });
        return new(ward.Leader, null, _ => users.Deploy(UserTables.First, ward.Leader));
    }

    public static Fault Pause(Ward ward)
    {
        var users = new UserTables(ward, nodes: 1);
        users.Send(new UserTables.Put(1, "ana@example.org"));
        users.Deploy(UserTables.Rekeyed, ward.Leader);
        return new(ward.Leader, null, _ => users.Call(client => client.Activate(2)));
    }

    public static Fault LeaveFill(Ward ward)
    {
        var users = new UserTables(ward, nodes: 1, first: UserTables.BeforeFill);
        users.Send(new UserTables.Put(1, "ana@example.org"));
        users.Deploy(UserTables.AfterFill, ward.Leader);
        var tables = ward.Leader.Group().Link.Tables!;
        Pure.Tables.StoredFills.Activate(tables, new(tables.Disk.Rows.Head.Position, 1), 2, "users.Domain");
        var accept = TableMessages.Request(TableRequestKind.AcceptFill, "users.Domain"u8);
        return new(ward.Leader, null, _ => ward.Cluster.Wait(ward.Leader.Group().Client.Execute(accept, Ward.Limit)));
    }

    public static Fault FailJob(Ward ward)
    {
        var users = new UserTables(ward, nodes: 1, first: UserTables.Shortening);
        users.Send(new UserTables.Put(1, "no domain"));
        users.Send(new UserTables.KeepDomains());
        ward.Pass(1);
        return new(ward.Leader, null, _ =>
        {
            users.Send(new UserTables.Put(1, "ana@example.org"));
            ward.Pass(11);
        });
    }

    public static Fault BlockTimer(Ward ward)
    {
        var users = new UserTables(ward, nodes: 1, first: Reminding);
        users.Send(new Remind());
        users.Deploy(UserTables.First, ward.Leader);
        ward.Pass(80);
        return new(ward.Leader, null, _ => users.Deploy(Reminding, ward.Leader));

        static IStateMachine Reminding() =>
            UserTables.Release(email => new UserTables.User(email), (release, _) => release.On((Remind next) =>
            {
                release.Later(next, seconds: 20);
                return 0;
            }));
    }

    [RaftType("remind")]
    private sealed record Remind : IRaftCommand<int>;
}
