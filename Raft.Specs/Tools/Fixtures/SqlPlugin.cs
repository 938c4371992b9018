using System.Reflection;
using Akka.Configuration;

namespace Raft.Specs.Tools.Fixtures;

/// <summary>The settings of Akka.Persistence.Sql. The specs have it only at runtime.</summary>
internal static class SqlPlugin
{
    public static Config Defaults() => Resource("persistence").WithFallback(Resource("snapshot"));

    public static bool IsPostgres(string connection) => connection.StartsWith("Host=", StringComparison.Ordinal);

    /// <summary>Makes a database the default journal and snapshot store.</summary>
    /// <param name="connection">That of a SQLite file or of PostgreSQL.</param>
    /// <param name="more">More settings for all three plug-ins.</param>
    public static string On(string connection, string more = "")
    {
        var each = $"""
            connection-string = "{connection}"
            provider-name = "{(IsPostgres(connection) ? "PostgreSQL.15" : "SQLite.MS")}"
            {more}

            """;
        return $$"""
            akka.persistence {
              journal { plugin = akka.persistence.journal.sql, sql { {{each}} } }
              snapshot-store { plugin = akka.persistence.snapshot-store.sql, sql { {{each}} } }
              query.journal.sql { {{each}} }
            }

            """;
    }

    private static Config Resource(string name) =>
        ConfigurationFactory.FromResource($"Akka.Persistence.Sql.{name}.conf", Assembly.Load("Akka.Persistence.Sql"));
}
