using Raft.Actors.Machines;

namespace Conduit;

// The key of a user is a GUID, because a token must never fit another user, even after the restore of a backup.
public sealed record User(
    [RaftIndex(Unique = true, IgnoreCase = true)] string Name,
    [RaftIndex(Unique = true, IgnoreCase = true)] string Email,
    string PasswordHash,
    string? Bio = null,
    string? Image = null);

public sealed record Article(
    [RaftIndex(Unique = true)] string Slug,
    [RaftReferences("users", OnDelete = OnDelete.Cascade)] Guid Author,
    [RaftIndex(Words = true)] string Title,
    string Description,
    string Body,
    [RaftIndex] RaftSet<string> Tags,
    DateTimeOffset CreatedAt,
    DateTimeOffset UpdatedAt);

public sealed record Comment(
    [RaftReferences("articles", OnDelete = OnDelete.Cascade)] long Article,
    [RaftReferences("users", OnDelete = OnDelete.Cascade)] Guid Author,
    string Body,
    DateTimeOffset CreatedAt);

/// <summary>Its key is a follower and an author.</summary>
[RaftReferences("users", "key.Item1", OnDelete = OnDelete.Cascade)]
[RaftReferences("users", "key.Item2", OnDelete = OnDelete.Cascade)]
public sealed record Follow(DateTimeOffset Since);

/// <summary>Its key is a user and an article.</summary>
[RaftReferences("users", "key.Item1", OnDelete = OnDelete.Cascade)]
[RaftReferences("articles", "key.Item2", OnDelete = OnDelete.Cascade)]
public sealed record Favorite(DateTimeOffset Since);
