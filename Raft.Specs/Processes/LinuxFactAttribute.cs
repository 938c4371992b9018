namespace Raft.Specs.Processes;

/// <summary>A spec of something that the product does only on Linux.</summary>
public sealed class LinuxFactAttribute : FactAttribute
{
    public LinuxFactAttribute()
    {
        if (!OperatingSystem.IsLinux())
            Skip = "The product does this only on Linux.";
    }
}
