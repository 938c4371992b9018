using Akka.Actor;
using Akka.TestKit.Xunit2;
using Microsoft.Data.Sqlite;
using Raft.Actors;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>
/// A journal or a snapshot store with its own file. The spec replaces the persistent actor and uses the protocol of
/// Akka.Persistence.
/// </summary>
public abstract class StoragePluginSpecs() : TestKit(Akka.Configuration.ConfigurationFactory.ParseString(
    "akka { loglevel = OFF, stdout-loglevel = OFF }").WithFallback(RaftSettings.DefaultConfig()))
{
    /// <summary>The limit for a busy machine.</summary>
    protected static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    private readonly TempFolder _folder = TempFolder.Create("plugin");

    /// <summary>The file of the database.</summary>
    protected string Place => Path.Combine(_folder, "events.db");

    /// <summary>Starts a plug-in.</summary>
    /// <typeparam name="TPlugin">Its class.</typeparam>
    /// <param name="connectionString">The connection string in its section. Null means the file of the spec.</param>
    protected IActorRef Start<TPlugin>(string? connectionString = null)
        where TPlugin : ActorBase
    {
        var section = Akka.Configuration.ConfigurationFactory.ParseString(
            $"connection-string = \"{connectionString ?? $"Data Source={Place.WithSlashes()}"}\"");
        return Sys.ActorOf(Props.Create<TPlugin>(section).WithDispatcher("raft.journal-dispatcher"));
    }

    /// <summary>The columns of each row, joined by a bar.</summary>
    protected IReadOnlyList<string> Rows(string sql)
    {
        using var connection = DiskNode.Open(Place);
        using var command = new SqliteCommand(sql, connection);
        using var reader = command.ExecuteReader();
        var rows = new List<string>();
        while (reader.Read())
            rows.Add(string.Join('|', Enumerable.Range(0, reader.FieldCount).Select(i => $"{reader.GetValue(i)}")));
        return rows;
    }

    /// <inheritdoc/>
    protected override void AfterAll()
    {
        base.AfterAll();
        Shutdown(MaxWait);      // the plug-ins have the file open
        _folder.Dispose();
    }
}
