import { type ReactNode, type Ref, useEffect, useEffectEvent, useState } from "react";

const HOLD_MS = 1_000;

/** Acts after a second's hold of the pointer, Enter or Space. Letting go earlier does nothing. */
export function HoldButton({
  ref,
  onHeld,
  children,
}: {
  ref: Ref<HTMLButtonElement>;
  onHeld: () => void;
  children: ReactNode;
}): ReactNode {
  const [isHeld, setHeld] = useState(false);
  const release = (): void => setHeld(false);
  const complete = useEffectEvent(() => {
    release();
    onHeld();
  });
  useEffect(() => {
    const timer = isHeld ? setTimeout(() => complete(), HOLD_MS) : undefined;
    return () => clearTimeout(timer);
  }, [isHeld]);
  return (
    <button
      ref={ref}
      data-autofocus
      className={isHeld ? "hold large held" : "hold large"}
      onKeyDown={({ key, repeat }) => repeat || setHeld(key === "Enter" || key === " ")}
      onPointerDown={({ button }) => setHeld(button === 0)}
      onContextMenu={(event) => event.preventDefault()}
      onKeyUp={release}
      onPointerUp={release}
      onPointerLeave={release}
      onBlur={release}
    >
      {children}
    </button>
  );
}
