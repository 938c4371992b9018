namespace Raft.Host.Cli;

/// <summary>
/// The JSON files of an application. ASP.NET Core reads <c>appsettings.json</c> and then the file of its environment,
/// which often has the production's data folder. A command that read only the first would work on another folder.
/// </summary>
/// <param name="Read">The files to read, in order.</param>
/// <param name="Unread">The files of other environments beside a lone <c>appsettings.json</c>.</param>
internal sealed record SettingsFiles(IReadOnlyList<string> Read, IReadOnlyList<string> Unread)
{
    private const string Usual = "appsettings.json";

    /// <summary>
    /// Adds the environment's file to a lone <c>appsettings.json</c>. Several files stay as they are.
    /// </summary>
    /// <param name="given">The files of the command line.</param>
    /// <param name="environment">The name of the environment, or null for that of the variables.</param>
    public static SettingsFiles Of(IReadOnlyList<string> given, string? environment)
    {
        if (given is not [var lone] || !Path.GetFileName(lone).Equals(Usual, StringComparison.OrdinalIgnoreCase)
            || !File.Exists(lone))
            return new(given, []);
        // WebApplication prefers the variables in this order.
        environment ??= Variable("DOTNET_ENVIRONMENT") ?? Variable("ASPNETCORE_ENVIRONMENT") ?? "Production";
        var folder = Path.GetDirectoryName(Path.GetFullPath(lone))!;
        var added = Path.Combine(folder, $"appsettings.{environment}.json");
        if (File.Exists(added))
            return new([lone, added], []);
        var others = Directory.GetFiles(folder, "appsettings.*.json", new EnumerationOptions());
        return new(given, [.. others.Order(StringComparer.Ordinal)]);
    }

    private static string? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is [_, ..] value ? value : null;
}
