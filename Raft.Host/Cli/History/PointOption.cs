using System.CommandLine;
using Raft.Actors.Machines;
using Raft.Host.Configuration;

namespace Raft.Host.Cli;

/// <summary>An option that names a moment in the history of a backup folder.</summary>
internal sealed class PointOption : Option<string?>
{
    public PointOption(string name, string description)
        : base(name) => (Description, HelpName) = (description, "TIME");

    /// <summary>The option that chooses among the histories of a folder.</summary>
    public static Option<string?> History() => new("--history")
    {
        Description = "If the folder has several histories, as after a restore: the one to use",
        HelpName = "ID",
    };

    /// <summary>Its value, or null if it is not given.</summary>
    public RestorePoint? Of(ParseResult line)
    {
        try
        {
            return line.GetValue(this) is { } text ? PointText.Read(text) : null;
        }
        catch (FormatException wrong)
        {
            throw new UsageException($"{Name} {Correction.Quote(line.GetValue(this)!)}: {wrong.Message}");
        }
    }
}
