using System.Text;

namespace Raft.Actors.Replicated;

/// <summary>
/// The limits of containers. All nodes and all versions must have the same limits, because they must refuse the same
/// commands. So these limits are not settings.
/// </summary>
internal static class ContainerLimits
{
    /// <summary>The most bytes of a container's name in UTF-8. A name has at least one byte.</summary>
    public const int MaxNameBytes = 256;

    /// <summary>The most containers in a group.</summary>
    public const int MaxContainers = 16_384;

    /// <summary>The most items in a dictionary or a list.</summary>
    public const int MaxItems = 1_000_000;

    /// <summary>The most items in a page. A container is read in pages.</summary>
    public const int MaxPageItems = 1000;

    /// <summary>The most bytes in a page, or one larger item.</summary>
    public const int MaxPageBytes = 512 * 1024;

    /// <summary>The most bytes of the name of a lock's owner in UTF-8. A name has at least one byte.</summary>
    public const int MaxOwnerBytes = 256;

    /// <summary>The most owners that wait for a lock.</summary>
    public const int MaxWaiters = 1000;

    /// <summary>The shortest time of a lock.</summary>
    public static readonly TimeSpan MinLockTime = TimeSpan.FromMilliseconds(10);

    /// <summary>The longest time of a lock without a renewal.</summary>
    public static readonly TimeSpan MaxLockTime = TimeSpan.FromDays(1);

    /// <summary>The shortest time to live of an entry.</summary>
    public static readonly TimeSpan MinTimeToLive = TimeSpan.FromMilliseconds(10);

    /// <summary>The longest time to live of an entry. Without a time to live it stays for ever.</summary>
    public static readonly TimeSpan MaxTimeToLive = TimeSpan.FromDays(3650);

    /// <summary>Returns the problem with a container's name, or null if it is valid.</summary>
    public static string? NameProblem(string name) => Problem("a container's name", name, MaxNameBytes);

    /// <summary>Returns the problem with the name of a lock's owner, or null if it is valid.</summary>
    public static string? OwnerProblem(string owner) => Problem("an owner's name", owner, MaxOwnerBytes);

    private static string? Problem(string what, string text, int most) =>
        Encoding.UTF8.GetByteCount(text) is var bytes && bytes >= 1 && bytes <= most
            ? null
            : $"{what} has 1 to {most} bytes";
}
