using Akka.Configuration;

namespace Raft.Actors.Storage;

/// <summary>
/// The names of a plug-in's tables. Files of other plug-ins can have other names, which the settings then have.
/// </summary>
internal sealed class TableNames
{
    private readonly List<(string Usual, string Name)> _names = [];

    /// <summary>Reads the names.</summary>
    /// <param name="config">The settings of the plug-in.</param>
    /// <param name="section">The default path of these settings, for error messages.</param>
    /// <param name="tables">The key of each name, and the usual name.</param>
    /// <exception cref="ConfigurationException">A name has other characters than letters, digits and '_'.</exception>
    public TableNames(Config config, string section, params ReadOnlySpan<(string Key, string Usual)> tables)
    {
        foreach (var (key, usual) in tables)
        {
            var name = config.GetString(key, usual);
            if (name.Length == 0 || !name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_'))
                throw new ConfigurationException(
                    $"{section}.{key}: {name} is not a name of a table: use letters, digits and '_'");
            if (name != usual)
                _names.Add((usual, name));
        }
    }

    /// <summary>Puts the names into a statement that has the usual ones.</summary>
    public string In(string sql)
    {
        foreach (var (usual, name) in _names)
            sql = sql.Replace(usual, $"\"{name}\"", StringComparison.Ordinal);
        return sql;
    }
}
